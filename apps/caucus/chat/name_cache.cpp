// Chooses the name to display for a user.
#include "apps/caucus/chat/name_cache.hpp"

#include "apps/caucus/chat/safe_text.hpp"
#include "support/folding.hpp"

namespace caucus::cli::chat {

namespace {

std::string folded_name(const std::string& name) {
  std::string folded;
  for (const auto& word : fold_words(name))
    folded += word;
  return folded;
}

} // namespace

void name_cache::put(const std::string& user, const std::string& name) {
  if (const auto old = names_.extract(user))
    if (const auto key = folded_name(old.mapped()); --name_counts_[key] == 0)
      name_counts_.erase(key);
  if (name.empty() || names_.size() >= names_max)
    return;
  names_[user] = name;
  ++name_counts_[folded_name(name)];
}

bool name_cache::start_asking(const std::string& user) {
  return !user.empty() && asked_.size() < names_max
         && asked_.insert(user).second;
}

std::string name_cache::label(const std::string& user) const {
  const auto found = names_.find(user);
  if (found == names_.end())
    return safe_text(user);
  const auto& name = found->second;
  // A name such as "Ann (ann)" or "Ann: yes" could impersonate another user.
  const bool is_unclear = name_counts_.at(folded_name(name)) > 1
                          || name.find_first_of("(:") != name.npos;
  return safe_text(is_unclear ? name + " (" + user + ')' : name);
}

} // namespace caucus::cli::chat
