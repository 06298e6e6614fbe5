// The `sync` cursor: the Raft log positions up to which a client has synced its
// conversations (docs/internals/decisions/0100-sync-cursor.md).
#pragma once

#include "model/error.hpp"
#include "model/ids.hpp"
#include "model/limits.hpp"

#include <cstddef>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace caucus {

/// A client's sync progress: one Raft log index per shard, plus one for the
/// user's conversation list. 0 means that nothing was synced yet. Positions
/// advance only at the end of a round: a full pass over the conversation list,
/// which may span several paginated responses.
class sync_cursor {
public:
  /// A cursor has one slot per shard, followed by this slot for the user's
  /// conversation list. The list needs its own slot, because its sync position
  /// may lag behind that of the conversations in the same shard.
  static constexpr std::size_t list_slot = limits::shard_count;
  static constexpr std::size_t slot_count = list_slot + 1;

  /// Serialises the Raft log positions, which auth/cursor_codec.hpp encrypts.
  [[nodiscard]] std::string encode() const;
  /// Returns false and leaves the cursor unchanged if `fields` is malformed.
  [[nodiscard]] bool decode(std::string_view fields);

  [[nodiscard]] bool empty() const noexcept {
    return !has_positions() && reached_.empty();
  }
  /// The Raft log position that `slot` would advance to if the current pass
  /// over the user's conversations ended now.
  [[nodiscard]] log_index furthest(std::size_t slot) const;

  /// The synced Raft log positions: one per shard, then one for the user's
  /// conversation list.
  [[nodiscard]] const std::vector<log_index>& positions() const noexcept {
    return positions_;
  }
  /// False until the client has completed one full sync of its conversations.
  [[nodiscard]] bool has_positions() const noexcept {
    return positions_[list_slot] != log_index{};
  }

  void begin_round() { reached_.assign(slot_count, std::nullopt); }
  /// Records that the current sync pass read from a replica that had applied
  /// its Raft log up to `applied`. Each slot keeps the lowest such index. Does
  /// nothing if no pass is in progress.
  void note_read(std::size_t slot, log_index applied);
  /// Keeps the sync position in `slot` from advancing, because the current pass
  /// over the user's conversations skipped some of its data.
  void hold(std::size_t slot) { note_read(slot, {}); }
  void end_round();

  bool operator==(const sync_cursor&) const = default;

private:
  std::vector<log_index> positions_ = std::vector<log_index>(slot_count);
  std::vector<std::optional<log_index>> reached_; // empty outside a round
};

} // namespace caucus
