// Tells members the heads of the newest conversations after a change of
// leaders: the last one may have died after a commit, before it told them. Also
// finds the users whose presence it may not have announced.
#pragma once

#include "actors/services/actor_registry.hpp"
#include "model/limits.hpp"
#include "model/log/command.hpp"
#include "model/snowflake.hpp"

#include <algorithm>
#include <functional>
#include <optional>
#include <set>
#include <type_traits>
#include <unordered_set>
#include <utility>

namespace caucus {

/// Works in the background of the shard's actor `self`, until it is done or
/// `serves` returns false: this node no longer leads in this term. Calls
/// `on_users` at most once, with those whose presence has just changed.
void tell_missed_changes(shard_actor::pointer self,
                         const actor_registry& actors, wall_clock now,
                         const frame_origin& leadership,
                         std::function<bool()> serves,
                         std::function<void(std::set<user_id>)> on_users);

/// Conversations that got an entry, an append or a mark, or were created, and
/// users whose presence has changed. Each is listed once. Plain class.
class recent_changes {
public:
  explicit recent_changes(unix_ms now = 0) : now_(now) {}

  void add(const std::vector<log_entry>& entries) {
    for (const auto& entry : entries) {
      if (entry.kind != entry_kind::command || !entry.payload)
        continue;
      // Decoding cannot fail: apply has read the same bytes before.
      const auto commands = decode_batch(*entry.payload);
      for (const auto& one : commands.value_or(std::vector<command>{}))
        visit([this](const auto& known) { add_command(known); }, one);
    }
  }

  /// True beyond limits::takeover_heads_max. Further ones are not collected.
  [[nodiscard]] bool too_many() const noexcept {
    return found_.size() + private_.size() > limits::takeover_heads_max;
  }

  /// The time from the oldest to the newest of their entries.
  [[nodiscard]] unix_ms span_ms() const noexcept {
    return newest_ - oldest_.value_or(newest_);
  }

  [[nodiscard]] std::vector<conv_id> take_conversations() {
    return std::exchange(found_, {});
  }
  /// Preferences and hidden marks, of which only their user may learn.
  [[nodiscard]] std::set<std::pair<conv_id, user_id>> take_private() {
    return std::exchange(private_, {});
  }
  [[nodiscard]] std::set<user_id> take_users() { return std::move(users_); }

private:
  /// Commands that add an entry to a conversation have an `id`.
  template <class Command>
  void add_command(const Command& one) {
    if constexpr (std::is_same_v<Command, create_conversation> || requires {
                    one.id;
                    one.conv;
                  })
      add(one.conv);
    if constexpr (requires { one.id, one.ts; }) {
      const auto time = snowflake::display_time(one.id, one.ts);
      oldest_ = std::min(oldest_.value_or(time), time);
      newest_ = std::max(newest_, time);
    }
  }

  void add_command(const append_texts& appends) { add(appends.conv); }

  void add_command(const advance_mark& mark) {
    mark.hidden ? add_private(mark) : add(mark.conv);
  }
  void add_command(const advance_mark_batch& batch) {
    for (const auto& mark : batch.marks)
      add_command(mark);
  }
  void add_command(const set_folder& move) { add_private(move); }
  void add_command(const set_draft& draft) { add_private(draft); }
  void add_command(const set_notify& level) { add_private(level); }
  void add_command(const set_unread& mark) { add_private(mark); }
  void add_command(const mark_replies& mark) { add_private(mark); }

  void add_private(const auto& change) {
    if (!too_many())
      private_.emplace(change.conv, change.user);
  }

  void add_command(const choose_status& choice) {
    add(choice.user, choice.now_ms);
  }

  /// The time of an invisible user does not move, so its visits do not count.
  void add_command(const set_last_seen& visit) {
    add(visit.user, visit.last_seen_ms);
  }

  void add(const user_id& user, unix_ms changed_ms) {
    if (now_ - changed_ms <= in_ms(limits::presence_repeat_age_max))
      users_.insert(user);
  }

  void add(const conv_id& conv) {
    if (!too_many() && known_.insert(conv).second)
      found_.push_back(conv);
  }

  unix_ms now_;
  std::set<user_id> users_;
  std::optional<unix_ms> oldest_;
  unix_ms newest_ = 0;
  std::vector<conv_id> found_;
  std::set<std::pair<conv_id, user_id>> private_;
  std::unordered_set<conv_id> known_;
};

} // namespace caucus
