// Stores the messages of one conversation.
#include "cli/chat/message_log.hpp"

#include <algorithm>
#include <functional>
#include <utility>

namespace caucus::cli::chat {

namespace {

bool is_change(const entry& one) noexcept {
  return one.kind == entry_kind::edited || one.kind == entry_kind::deleted
         || one.kind == entry_kind::reaction;
}

void react(reaction_table& on, const entry& change) {
  auto& users = on[change.reaction];
  std::erase(users, change.from);
  if (change.on)
    users.insert(std::ranges::lower_bound(users, change.from), change.from);
  if (users.empty())
    on.erase(change.reaction);
}

/// Safe to repeat: an older edit never replaces a newer one, and a deleted
/// message stays deleted.
void apply_change(entry& message, const entry& change) {
  if (message.removed != 0 || message.kind != entry_kind::message)
    return;
  if (change.kind == entry_kind::deleted) {
    message.removed = std::max<std::int64_t>(change.ts, 1);
    message.text.clear();
    message.reactions.clear();
  } else if (change.kind == entry_kind::reaction) {
    react(message.reactions, change);
  } else if (change.has_body && change.ts >= message.edited) {
    message.text = change.text;
    message.edited = change.ts;
  }
}

} // namespace

bool is_line(const entry& one) noexcept {
  return !is_change(one) && one.kind != entry_kind::other;
}

std::vector<entry> message_log::offer(entry one) {
  const auto seq = one.seq;
  note_head(seq);
  if (seq == seen_ + 1 || (seq > seen_ && held_.size() < held_max))
    held_.insert_or_assign(seq, std::move(one));
  std::vector<entry> joined;
  while (auto next = held_.extract(seen_ + 1)) {
    ++seen_;
    const auto& added = joined.emplace_back(std::move(next.mapped()));
    if (is_change(added))
      change(added);
    else if (is_line(added))
      lines_.push_back(added);
  }
  if (lines_.size() > lines_max) {
    lines_.erase(lines_.begin(), lines_.end() - lines_max);
    base_ = lines_.front().seq - 1;
  }
  return joined;
}

void message_log::change(const entry& one) {
  const auto message
    = std::ranges::lower_bound(lines_, one.target, {}, &entry::seq);
  if (message != lines_.end() && message->seq == one.target)
    return apply_change(*message, one);
  if (one.target > base_)
    return;
  // The message may still arrive, in a page that the node read before the
  // change. So we keep the change.
  early_.push_back(one);
  if (early_.size() > early_max)
    early_.pop_front();
}

void message_log::prepend(std::vector<entry> page) {
  std::ranges::sort(page, std::greater{}, &entry::seq);
  for (auto& one : page) {
    if (one.seq != base_ || base_ == 0)
      continue;
    --base_;
    if (is_line(one))
      lines_.push_front(std::move(one));
  }
  for (const auto& one : std::exchange(early_, {}))
    change(one);
}

} // namespace caucus::cli::chat
