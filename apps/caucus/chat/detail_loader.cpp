// Fetches names with `profile.get`, and quoted messages with `msg.get`.
#include "apps/caucus/chat/detail_loader.hpp"

#include "model/limits.hpp"

#include <nlohmann/json.hpp>

namespace caucus::cli::chat {

void detail_loader::load_names(const std::vector<std::string>& users,
                               std::function<void()> show) {
  add({.users = {users.begin(), users.end()}, .show = std::move(show)});
}

void detail_loader::load_entries(const std::vector<entry>& entries,
                                 std::function<void()> show) {
  waiting_lines lines{.show = std::move(show)};
  for (const auto& entry : entries) {
    lines.conv = entry.conv;
    if (entry.reply_to != 0)
      lines.originals.insert(entry.reply_to);
    lines.users.insert(entry.from);
    if (!entry.decided.by.empty())
      lines.users.insert(entry.decided.by);
    lines.users.insert(entry.members.begin(), entry.members.end());
    for (const auto& [reaction, users] : entry.reactions)
      lines.users.insert(users.begin(), users.end());
  }
  add(std::move(lines));
}

void detail_loader::flush() {
  while (!waiting_.empty())
    show_oldest();
}

void detail_loader::add(waiting_lines lines) {
  waiting_.push_back(std::move(lines));
  if (waiting_.size() > waiting_max)
    show_oldest();
  advance();
}

void detail_loader::advance() {
  while (!is_asking_ && !waiting_.empty()) {
    if (!waiting_.front().originals.empty())
      ask_for_originals();
    else if (!waiting_.front().users.empty() && client_.shows_names())
      ask_for_names();
    else
      show_oldest();
  }
}

void detail_loader::show_oldest() {
  const auto show = std::move(waiting_.front().show);
  waiting_.pop_front();
  show();
}

void detail_loader::ask_for_originals() {
  const auto conv = waiting_.front().conv;
  const auto* conversation = client_.registry().at(conv);
  if (conversation == nullptr)
    return waiting_.front().originals.clear();
  std::set<std::uint64_t> seqs;
  for (auto& lines : waiting_)
    while (lines.conv == conv && !lines.originals.empty()
           && seqs.size() < limits::history_page_max) {
      const auto seq = lines.originals.extract(lines.originals.begin()).value();
      if (const auto* original = conversation->log.find(seq))
        lines.users.insert(original->from);
      else
        seqs.insert(seq);
    }
  if (seqs.empty())
    return;
  ask({{"op", "msg.get"}, {"conv", conv}, {"seqs", seqs}},
      [this, conv, seqs](const packet& page) {
        auto* still = client_.registry().at(conv);
        if (still == nullptr || waiting_.empty() || page.messages.empty())
          return;
        auto& oldest = waiting_.front();
        for (const auto& original : page.messages) {
          still->log.keep_original(original);
          oldest.users.insert(original.from);
        }
        if (page.more && oldest.conv == conv)
          oldest.originals.insert(seqs.upper_bound(page.messages.back().seq),
                                  seqs.end());
      });
}

void detail_loader::ask_for_names() {
  auto& names = client_.registry().names;
  std::vector<std::string> users;
  for (auto& lines : waiting_)
    while (!lines.users.empty() && users.size() < limits::list_page_max)
      if (auto user = lines.users.extract(lines.users.begin());
          names.start_asking(user.value()))
        users.push_back(std::move(user.value()));
  if (users.empty())
    return;
  ask({{"op", "profile.get"}, {"users", users}}, [&names](const packet& page) {
    if (page.rejected && page.rejected->retry)
      names.mark_outdated(); // allow these names to be requested again
    for (const auto& profile : page.profiles)
      names.put(profile.user, profile.name);
  });
}

void detail_loader::ask(const json& command, client::response_handler then) {
  is_asking_ = true;
  client_.ask(command, [this, then = std::move(then)](const packet& response) {
    is_asking_ = false;
    then(response);
    advance();
  });
}

} // namespace caucus::cli::chat
