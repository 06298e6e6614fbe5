// Tells members the heads of the newest conversations after a change of
// leaders: the last one may have died after a commit, before it told them.
#pragma once

#include "actors/services/services.hpp"
#include "model/limits.hpp"
#include "model/log/command.hpp"

#include <functional>
#include <type_traits>
#include <unordered_set>

namespace caucus {

/// Works in the background of the shard's actor `self`, until it is done or
/// `serves` returns false: this node no longer leads in this term.
void tell_missed_heads(shard_actor::pointer self, services_ptr services,
                       const frame_origin& leadership,
                       std::function<bool()> serves);

/// Conversations that got an entry or were created. Each is listed once, in the
/// order of the log. Plain class.
class changed_conversations {
public:
  void add(const std::vector<log_entry>& entries) {
    for (const auto& entry : entries) {
      if (entry.kind != entry_kind::command || !entry.payload)
        continue;
      // Decoding cannot fail: apply has read the same bytes before.
      const auto commands = decode_batch(*entry.payload);
      for (const auto& one : commands.value_or(std::vector<command>{}))
        if (const auto* conv = changed_by(one))
          add(*conv);
    }
  }

  /// True beyond limits::takeover_heads_max. Further ones are not collected.
  [[nodiscard]] bool too_many() const noexcept {
    return found_.size() > limits::takeover_heads_max;
  }

  [[nodiscard]] std::vector<conv_id> take() { return std::move(found_); }

private:
  /// Null: adds no entry to a conversation. Commands that add one have an `id`.
  static const conv_id* changed_by(const command& command) {
    return std::visit(
      [](const auto& one) -> const conv_id* {
        using kind = std::decay_t<decltype(one)>;
        if constexpr (std::is_same_v<kind, create_conversation>)
          return &one.conv;
        else if constexpr (requires { one.id; })
          return &one.conv;
        else
          return nullptr;
      },
      command);
  }

  void add(const conv_id& conv) {
    if (!too_many() && known_.insert(conv).second)
      found_.push_back(conv);
  }

  std::vector<conv_id> found_;
  std::unordered_set<conv_id> known_;
};

} // namespace caucus
