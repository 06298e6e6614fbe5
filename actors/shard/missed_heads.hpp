// Tells members the heads of the newest conversations after a change of
// leaders: the last one may have died after a commit, before it told them.
#pragma once

#include "actors/services/services.hpp"
#include "model/limits.hpp"
#include "model/log/command.hpp"
#include "model/snowflake.hpp"

#include <algorithm>
#include <functional>
#include <optional>
#include <type_traits>
#include <unordered_set>

namespace caucus {

/// Works in the background of the shard's actor `self`, until it is done or
/// `serves` returns false: this node no longer leads in this term.
void tell_missed_heads(shard_actor::pointer self, services_ptr services,
                       const frame_origin& leadership,
                       std::function<bool()> serves);

/// Conversations that got an entry or an append, or were created. Each is
/// listed once. Plain class.
class changed_conversations {
public:
  void add(const std::vector<log_entry>& entries) {
    for (const auto& entry : entries) {
      if (entry.kind != entry_kind::command || !entry.payload)
        continue;
      // Decoding cannot fail: apply has read the same bytes before.
      const auto commands = decode_batch(*entry.payload);
      for (const auto& one : commands.value_or(std::vector<command>{}))
        std::visit([this](const auto& known) { add_command(known); }, one);
    }
  }

  /// True beyond limits::takeover_heads_max. Further ones are not collected.
  [[nodiscard]] bool too_many() const noexcept {
    return found_.size() > limits::takeover_heads_max;
  }

  /// The time from the oldest to the newest of their entries.
  [[nodiscard]] unix_ms span_ms() const noexcept {
    return newest_ - oldest_.value_or(newest_);
  }

  [[nodiscard]] std::vector<conv_id> take() { return std::move(found_); }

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
      const auto time = snowflake::told_time(one.id, one.ts);
      oldest_ = std::min(oldest_.value_or(time), time);
      newest_ = std::max(newest_, time);
    }
  }

  void add_command(const append_texts& appends) { add(appends.conv); }

  void add(const conv_id& conv) {
    if (!too_many() && known_.insert(conv).second)
      found_.push_back(conv);
  }

  std::optional<unix_ms> oldest_;
  unix_ms newest_ = 0;
  std::vector<conv_id> found_;
  std::unordered_set<conv_id> known_;
};

} // namespace caucus
