// The event feed, from which backends consume all events in the cluster. Each
// shard stores one small row per event for its own conversations and users.
#pragma once

#include "model/ids.hpp"
#include "model/time.hpp"
#include "support/version_marks.hpp"

#include <cstdint>
#include <limits>
#include <string>
#include <vector>

namespace caucus {

/// The kind of a feed event. The values are stored on disk, so never renumber
/// them.
enum class feed_kind : std::uint8_t {
  entry = 0, // a message, an edit, a new member, ...
  conv_added = 1,
  conv_removed = 2,
  user_changed = 3, // also for a new user
  conv_joined = 4,  // users joined a large group (no system message)
  last = conv_joined,
};

constexpr auto added_values(feed_kind) {
  return std::array{added_value{feed_kind::conv_joined, 3}};
}

/// An event's position in its shard's event feed. Packs the Raft log index, the
/// command's index in that log entry, and the event's index in that command.
/// Positions increase, but are not contiguous.
using feed_position = std::uint64_t;

// These bit widths are part of the storage format. Never change them.
inline constexpr unsigned feed_number_bits = 16; // command + event index
inline constexpr unsigned feed_event_bits = 6;

[[nodiscard]] constexpr feed_position
position_of(log_index index, std::uint64_t command,
            std::uint64_t event = 0) noexcept {
  return index.value() << feed_number_bits | command << feed_event_bits | event;
}

/// A feed position after all existing events, for reading only future events.
inline constexpr feed_position feed_end
  = std::numeric_limits<feed_position>::max();

/// An event feed row. It references the event's content instead of copying it.
struct feed_row {
  feed_position position = 0;
  feed_kind kind = feed_kind::entry;
  std::string name{}; // the conversation id or user id
  message_seq seq{};  // for `feed_kind::entry`
  unix_ms at_ms = 0;
  std::uint32_t log_seconds = 0; // the shard's `log_clock` at the event
  // Who added which members. Set only for `conv_joined` events, because joins
  // to a large group are not stored in the conversation's log.
  user_id from{};
  std::vector<user_id> members{};

  static constexpr std::tuple added_fields{added_field{&feed_row::from, 3},
                                           added_field{&feed_row::members, 3}};

  bool operator==(const feed_row&) const = default;
};

/// The range of the event feed that a shard still retains.
struct feed_bounds {
  feed_position begin = 0; // rows before this position were deleted
  bool off = false;        // the feed is disabled

  bool operator==(const feed_bounds&) const = default;
};

} // namespace caucus
