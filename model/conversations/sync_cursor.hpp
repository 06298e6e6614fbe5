// The cursor of `sync`: up to which log entries a client knows its
// conversations (docs/internals/decisions/0100-one-cursor.md).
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

/// A log index for each shard, and one for the user's list of conversations.
/// 0: the client knows nothing there. The positions move only at the end of a
/// round, which reads the whole list and may take several pages. Plain class.
class sync_cursor {
public:
  /// Slots below this one are shards. The list has a slot of its own, because
  /// it may have to stay behind the conversations of the user's shard.
  static constexpr std::size_t list_slot = limits::shard_count;
  static constexpr std::size_t slot_count = list_slot + 1;

  /// Reads the unencrypted text of 1.0.0. auth/cursor_codec.hpp chooses the
  /// format. errc::bad_request: the text is damaged, or is another user's.
  /// errc::cursor_expired: another cluster made it, as before a restore.
  [[nodiscard]] errc parse(std::string_view text, const user_id& user,
                           cluster_id cluster);
  /// Empty if the cursor says nothing.
  [[nodiscard]] std::string to_text(const user_id& user,
                                    cluster_id cluster) const;

  /// The fields alone, which every format contains.
  [[nodiscard]] std::string encode() const;
  /// False: `fields` is malformed, and the cursor is unchanged.
  [[nodiscard]] bool decode(std::string_view fields);

  [[nodiscard]] bool empty() const noexcept {
    return !has_positions() && reached_.empty();
  }
  /// The position that `slot` would have if the round ended now.
  [[nodiscard]] log_index furthest(std::size_t slot) const;

  /// By slot.
  [[nodiscard]] const std::vector<log_index>& positions() const noexcept {
    return positions_;
  }
  /// False until the first round has ended.
  [[nodiscard]] bool has_positions() const noexcept {
    return positions_[list_slot] != log_index{};
  }

  void begin_round() { reached_.assign(slot_count, std::nullopt); }
  /// The round has read rows that had all entries up to `applied`. The lowest
  /// one counts. Does nothing outside a round.
  void note_read(std::size_t slot, log_index applied);
  /// The round has left something out, so this position must not move.
  void hold(std::size_t slot) { note_read(slot, {}); }
  void end_round();

  bool operator==(const sync_cursor&) const = default;

private:
  std::vector<log_index> positions_ = std::vector<log_index>(slot_count);
  std::vector<std::optional<log_index>> reached_; // empty outside a round
};

} // namespace caucus
