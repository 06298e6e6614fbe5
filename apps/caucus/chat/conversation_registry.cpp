// The client's cache of conversations and users.
#include "apps/caucus/chat/conversation_registry.hpp"

#include "apps/caucus/chat/safe_text.hpp"
#include "model/limits/preferences.hpp"
#include "support/text.hpp"

#include <algorithm>
#include <functional>
#include <utility>

namespace caucus::cli::chat {

conversation::conversation(std::string conv, std::size_t number,
                           std::uint64_t start)
  : number(number), log(start) {
  about.conv = std::move(conv);
}

void conversation::take_row(const row& from) {
  if (from.head >= about.head || !known()) {
    about = from;
    about.messages.clear();
    unread_replies.clear();
    for (const auto& reply : from.unread_replies)
      unread_replies.insert(reply.seq);
  }
  active_at = std::max(active_at, from.last.ts);
  if (from.last.seq > newest.seq)
    newest = {conv(), from.last.seq, from.last.id};
  log.note_head(from.head);
  // The node does not have our latest read position yet, so its unread count is
  // too high.
  if (from.read < read)
    return;
  read = from.read;
  delivered = std::max(delivered, read);
  unread = from.unread;
}

void conversation::follow(const entry& one, const std::string& me) {
  if (one.seq > newest.seq)
    newest = {conv(), one.seq, one.id};
  // Do not count an event twice: the server's unread count already covers
  // everything up to its latest seq, `about.head`.
  const auto counted = one.seq <= about.head;
  if (one.kind == entry_kind::message) {
    active_at = std::max(active_at, one.ts);
    const bool is_news = one.from != me && !counted && !one.imported;
    if (is_news && std::ranges::count(one.participants, me) > 0
        && unread_replies.size() < limits::unread_replies_max)
      unread_replies.insert(one.seq);
    if (one.thread_only) {
      // The reply does not affect the main timeline.
    } else if (one.from == me && one.seq == read + 1) {
      // As on the server, the user's own message advances their read position
      // if they have read all earlier messages.
      raise_read(one.seq, me);
    } else if (is_news && one.seq > read) {
      ++unread;
    }
  }
  if (counted)
    return;
  about.head = one.seq;
  const auto is_own_thread = [&](const entry& line) {
    return line.seq == one.target && line.from != me
           && std::ranges::count(line.participants, me) > 0;
  };
  if (one.kind == entry_kind::closed
      && std::ranges::any_of(log.lines(), is_own_thread)) {
    unread_replies.erase(one.target);
    // A streamed reply becomes unread again when it finishes.
    unread_replies.insert(one.seq);
  }
  const auto was_not_counted = [&](const entry& line) {
    return line.seq == one.target && (line.thread_only || line.from == me);
  };
  const auto is_target
    = [&](const entry& line) { return line.seq == one.target; };
  // An unread reply that is not loaded is assumed to be thread-only.
  if (one.kind == entry_kind::deleted
      && (unread_replies.erase(one.target) == 0
          || std::ranges::any_of(log.lines(), is_target))
      && one.target > read && unread > 0
      && std::ranges::none_of(log.lines(), was_not_counted))
    --unread;
  if (one.kind == entry_kind::member_added)
    about.members += one.members.size();
  if (one.remaining > 0)
    about.members = one.remaining;
  else if (one.kind == entry_kind::member_removed)
    about.members -= std::min<std::uint64_t>(about.members, one.members.size());
  if (one.kind == entry_kind::updated && one.role.empty())
    about.title = one.title;
}

bool conversation::raise_read(std::uint64_t to, const std::string& me) {
  if (to <= read)
    return false;
  read = to;
  delivered = std::max(delivered, read);
  const auto above = std::ranges::count_if(log.lines(), [&](const entry& one) {
    return one.kind == entry_kind::message && one.removed == 0 && !one.imported
           && !one.thread_only && one.from != me && one.seq > read;
  });
  // Use the local count only if all unread messages are loaded. Otherwise only
  // the node can count them.
  if (read >= log.base() || !log.has_older())
    unread = static_cast<std::uint64_t>(above);
  return true;
}

const std::string& conversation::name() const noexcept {
  if (!about.title.empty())
    return about.title;
  return about.peer.empty() ? about.conv : about.peer;
}

conversation* conversation_registry::at(const std::string& conv) {
  const auto i = all_.find(conv);
  return i == all_.end() ? nullptr : &i->second;
}

conversation& conversation_registry::ensure(const std::string& conv,
                                            std::uint64_t start) {
  if (auto* known = at(conv))
    return *known;
  return all_.try_emplace(conv, conversation{conv, next_number_++, start})
    .first->second;
}

expected<conversation*> conversation_registry::find(const std::string& text,
                                                    bool allow_prefix) {
  if (auto* exact = at(text))
    return exact;
  const auto number = parse_number<std::size_t>(text);
  std::vector<conversation*> same, begins;
  for (auto& [conv, one] : all_) {
    if (one.number == number)
      return &one;
    if (one.name() == text)
      same.push_back(&one);
    else if (allow_prefix
             && (one.name().starts_with(text) || label(one).starts_with(text)))
      begins.push_back(&one);
  }
  const auto& fitting = same.empty() ? begins : same;
  if (fitting.size() == 1)
    return fitting.front();
  if (fitting.empty())
    return unexpected{
      "there is no conversation " + text
      + " (use /list all to see them, or /dm USER to start one)"};
  std::string numbers;
  for (const auto* one : fitting)
    numbers += ' ' + std::to_string(one->number);
  return unexpected{std::to_string(fitting.size())
                    + " conversations match; choose a number:" + numbers};
}

std::string
conversation_registry::label(const conversation& conversation) const {
  const auto& name = conversation.name();
  return name == conversation.about.peer ? names.label(name) : safe_text(name);
}

std::vector<entry_ref>
conversation_registry::newest_entries(std::size_t count) const {
  std::vector<entry_ref> result;
  for (const auto& [conv, one] : all_)
    if (!one.newest.id.empty())
      result.push_back(one.newest);
  std::ranges::sort(result, std::greater{}, [](const entry_ref& ref) {
    return parse_number<std::uint64_t>(ref.id).value_or(0);
  });
  result.resize(std::min(result.size(), count));
  return result;
}

std::vector<conversation*> conversation_registry::sorted() {
  std::vector<conversation*> result;
  for (auto& [conv, one] : all_)
    if (one.known())
      result.push_back(&one);
  std::ranges::stable_sort(result, std::greater{}, &conversation::active_at);
  return result;
}

} // namespace caucus::cli::chat
