// The event feed: back ends read from it everything that happens in the
// cluster. Each shard stores a small row for each event of its conversations
// and users.
#pragma once

#include "model/ids.hpp"
#include "model/time.hpp"
#include "support/version_marks.hpp"

#include <cstdint>
#include <limits>
#include <string>
#include <vector>

namespace caucus {

/// What happened. Numbers are on disk: never renumber.
enum class feed_kind : std::uint8_t {
  entry = 0, // a message, an edit, a new member, ...
  conv_added = 1,
  conv_removed = 2,
  user_changed = 3, // or created
  conv_joined = 4,  // new members of a large group, who get no entry
  last = conv_joined,
};

constexpr auto added_values(feed_kind) {
  return std::array{added_value{feed_kind::conv_joined, 3}};
}

/// Where a row is in its shard's feed: the log entry, the command's number in
/// it, and the event's number in that. Positions rise, with gaps.
using feed_position = std::uint64_t;

// On disk: never change them.
inline constexpr unsigned feed_number_bits = 16; // of a command and its event
inline constexpr unsigned feed_event_bits = 6;

[[nodiscard]] constexpr feed_position
position_of(log_index index, std::uint64_t command,
            std::uint64_t event = 0) noexcept {
  return index.value() << feed_number_bits | command << feed_event_bits | event;
}

/// A position after all others: only what happens from now on.
inline constexpr feed_position feed_end
  = std::numeric_limits<feed_position>::max();

/// A row of the feed. It says only where to find the event's content.
struct feed_row {
  feed_position position = 0;
  feed_kind kind = feed_kind::entry;
  std::string name{}; // the conversation, or the user
  message_seq seq{};  // of an entry
  unix_ms at_ms = 0;
  std::uint32_t log_seconds = 0; // the shard's `log_clock` at that time
  // Only for `conv_joined`, whose content is nowhere else.
  user_id from{};
  std::vector<user_id> members{};

  static constexpr std::tuple added_fields{added_field{&feed_row::from, 3},
                                           added_field{&feed_row::members, 3}};

  bool operator==(const feed_row&) const = default;
};

/// Which part of the feed a shard still has.
struct feed_bounds {
  feed_position begin = 0; // rows before this position were deleted
  bool off = false;        // the shard writes no rows

  bool operator==(const feed_bounds&) const = default;
};

} // namespace caucus
