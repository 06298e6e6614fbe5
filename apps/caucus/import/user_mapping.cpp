// Assigns a unique ID to each imported user.
#include "apps/caucus/import/user_mapping.hpp"

#include "model/ids.hpp"
#include "model/integrations/hook.hpp"
#include "support/text.hpp"

#include <algorithm>
#include <set>
#include <stdexcept>

namespace caucus::cli {

namespace {

/// Sanitises a name, and truncates it to leave space for a 21-byte suffix.
std::string readable_part(std::string_view name) {
  constexpr std::size_t readable_bytes = 40;
  std::string id{name.substr(0, readable_bytes)};
  for (char& next : id)
    if (next != '.' && !valid_user_id({&next, 1}))
      next = '_';
  return id;
}

/// `~` is reserved for the IDs that the import generates (`derive_id`).
bool is_plain_id(const std::string& id) {
  return valid_user_id(id) && id.find('~') == std::string::npos;
}

/// Several imported users may map to the same Caucus ID. `state` is the
/// highest-priority state among them, and `count` is how many have that state.
struct id_claim {
  source_user_state state;
  std::size_t count = 0;
};

} // namespace

std::string choose_user_id(id_source wanted, const std::string& name,
                           const std::string& email, const std::string& id) {
  if (wanted == id_source::email && valid_user_id(email))
    return email;
  return wanted != id_source::id && valid_user_id(name) ? name : id;
}

std::string derive_id(std::string_view name, std::string_view key) {
  return readable_part(name) + '~' + std::to_string(stable_hash(key));
}

std::string bot_id(std::string_view name) {
  const bool is_readable = std::ranges::any_of(name, is_letter_or_digit);
  return (is_readable ? readable_part(name)
                      : "program-" + std::to_string(stable_hash(name)))
    .append(bot_suffix);
}

std::string make_origin(std::string_view system, std::string_view key) {
  constexpr std::size_t key_bytes_max = 48;
  const bool fits = key.size() <= key_bytes_max && is_plain_name(key);
  return std::string{system} + ':'
         + (fits ? std::string{key} : '~' + std::to_string(stable_hash(key)));
}

void user_mapping::add(source_user imported) {
  if (positions_.emplace(imported.key, users_.size()).second)
    users_.push_back(std::move(imported));
}

std::vector<std::string>
user_mapping::assign_ids(const std::map<std::string, std::string>& renames) {
  std::map<std::string, id_claim> claims;
  for (const auto& imported : users_) {
    auto& claim = claims.try_emplace(imported.user, id_claim{imported.state})
                    .first->second;
    if (imported.state < claim.state)
      claim = {imported.state};
    claim.count += imported.state == claim.state ? 1 : 0;
  }
  auto unused = renames;
  std::set<std::string> taken;
  std::vector<std::string> changes;
  for (auto& imported : users_) {
    const auto wanted = imported.user;
    const auto& claim = claims.at(wanted);
    if (!is_plain_id(wanted) || claim.state != imported.state
        || claim.count > 1)
      imported.user = derive_id(wanted, imported.key);
    if (const auto rename = unused.extract(imported.user))
      imported.user = rename.mapped();
    if (!taken.insert(imported.user).second)
      throw std::runtime_error{"two users would get the id " + imported.user};
    if (imported.user != wanted)
      changes.push_back(wanted + " is " + imported.user);
    if (imported.user != wanted && imported.name.empty())
      imported.name = wanted;
  }
  if (!unused.empty())
    throw std::runtime_error{"--rename-user: no user in the source has the id "
                             + unused.begin()->first};
  return changes;
}

const source_user* user_mapping::find(const std::string& key) const {
  const auto position = positions_.find(key);
  return position == positions_.end() ? nullptr : &users_[position->second];
}

} // namespace caucus::cli
