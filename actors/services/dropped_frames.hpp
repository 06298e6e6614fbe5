// Tracks client events that an overloaded cluster link or relay actor has
// dropped. They are never resent. Clients instead receive the conversation's
// latest seq in a `heads` event, and fetch what they missed.
#pragma once

#include "actors/messages/client_messages.hpp"
#include "actors/services/event_frames.hpp"
#include "model/limits.hpp"

#include <algorithm>
#include <memory>
#include <optional>
#include <string>
#include <unordered_map>
#include <utility>
#include <vector>

namespace caucus {

/// Stores, per conversation, the latest seq and the users who missed an event.
class dropped_frames {
public:
  /// Records a dropped client event. Returns false if clients need a full
  /// resync, because sending the conversation's latest seq cannot make up for
  /// the event, or too many conversations are tracked already.
  [[nodiscard]] bool dropped(const fan_out& broadcast) {
    const auto& frame = broadcast.content.outgoing;
    // Dropped receipts and preference changes are tracked too. They do not
    // advance the seq, but any `heads` event makes the client sync, even if the
    // seq is unchanged.
    if (frame.kind == net::traffic::ephemeral
        && (frame.conv.value().empty() || broadcast.is_expendable()))
      return true; // allowed to be lost
    if (frame.kind == net::traffic::control || frame.conv.value().empty())
      return false;
    if (heads_.size() >= limits::link_heads_max && !heads_.contains(frame.conv))
      return false;
    auto& head = heads_[frame.conv];
    head.seq = std::max(head.seq, frame.seq);
    merge(head.users, broadcast.users);
    if (const auto& group = broadcast.group;
        group
        && (!head.group || head.group->last_removal < group->last_removal))
      head.group = group_audience{group->last_removal};
    return true;
  }

  [[nodiscard]] bool empty() const noexcept { return heads_.empty(); }

  /// Returns a `heads` event, which carries the latest seq, for each affected
  /// conversation. Resets the state.
  [[nodiscard]] std::vector<fan_out> take_all() {
    std::vector<fan_out> result;
    for (auto& [conv, head] : heads_) {
      const frame::heads_event event{{{conv, head.seq}}};
      auto late = ordered_frame(event, conv, head.seq);
      result.push_back({.users = std::move(head.users),
                        .content = {std::move(late)},
                        .group = head.group});
    }
    heads_.clear();
    return result;
  }

private:
  using users_ptr = std::shared_ptr<const std::vector<user_id>>;

  struct head {
    message_seq seq;
    users_ptr users;
    std::optional<group_audience> group;
  };

  static void merge(users_ptr& into, const users_ptr& more) {
    if (!more || into == more)
      return; // frames share one list until the membership changes
    if (!into) {
      into = more;
      return;
    }
    if (std::ranges::includes(*into, *more))
      return; // no new users
    auto all = std::make_shared<std::vector<user_id>>(*into);
    all->insert(all->end(), more->begin(), more->end());
    std::sort(all->begin(), all->end());
    all->erase(std::unique(all->begin(), all->end()), all->end());
    into = std::move(all);
  }

  std::unordered_map<conv_id, head> heads_;
};

} // namespace caucus
