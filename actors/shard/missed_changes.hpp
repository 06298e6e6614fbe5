// After a failover, republishes the latest seq of recently changed
// conversations, because the old leader may have crashed between committing and
// notifying members. Also finds presence changes that may not have been
// published.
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

/// Receives the users whose presence changed recently. `is_partial` means that
/// the Raft log was compacted, and may have held more such changes.
using on_changed_users
  = std::function<void(std::set<user_id> users, bool is_partial)>;

/// Runs in the background on the shard actor `self`, and stops early if
/// `serves` reports that leadership was lost. Calls `on_users` at most once.
void announce_missed_changes(shard_actor::pointer self,
                             const actor_registry& actors, wall_clock now,
                             const frame_origin& leadership,
                             std::function<bool()> serves,
                             on_changed_users on_users);

/// Republishes the latest seq of a conversation whose actor has crashed,
/// possibly between committing a change and notifying the members.
void announce_head(shard_actor::pointer self, const actor_registry& actors,
                   const frame_origin& leadership, const conv_id& conv);

/// Extracts from Raft log entries the distinct conversations that changed
/// (created, or with new history, streamed text or receipts), and the users
/// whose presence changed.
class recent_changes {
public:
  explicit recent_changes(unix_ms now = 0) : now_(now) {}

  void add(const std::vector<log_entry>& entries) {
    for (const auto& entry : entries) {
      if (entry.kind != entry_kind::command || !entry.payload)
        continue;
      // Decoding cannot fail: the state machine has already applied these
      // bytes.
      const auto commands = decode_batch(*entry.payload);
      for (const auto& one : commands.value_or(std::vector<command>{}))
        visit([this](const auto& known) { add_command(known); }, one);
    }
  }

  /// Whether collection stopped because limits::takeover_heads_max was
  /// exceeded.
  [[nodiscard]] bool too_many() const noexcept {
    return found_.size() + private_.size() > limits::takeover_heads_max;
  }

  /// The time between the oldest and the newest conversation entry seen so far.
  [[nodiscard]] unix_ms span_ms() const noexcept {
    return newest_ - oldest_.value_or(newest_);
  }

  [[nodiscard]] std::vector<conv_id> take_conversations() {
    return std::exchange(found_, {});
  }
  /// Returns changes visible only to one user: preferences and receipts that
  /// are hidden from other members.
  [[nodiscard]] std::set<std::pair<conv_id, user_id>> take_private() {
    return std::exchange(private_, {});
  }
  [[nodiscard]] std::set<user_id> take_users() { return std::move(users_); }

private:
  /// Commands that append an event to a conversation have an `id` field.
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
  void add_command(const set_following& follow) { add_private(follow); }

  void add_private(const auto& change) {
    if (!too_many())
      private_.emplace(change.conv, change.user);
  }

  void add_command(const choose_status& choice) {
    add(choice.user, choice.now_ms);
  }

  /// `last_seen_ms` does not advance while a user's status is invisible, so
  /// connecting while invisible does not count as a recent change.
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
