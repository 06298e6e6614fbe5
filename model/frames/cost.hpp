// The price of work, in the units that a user's quotas count.
#pragma once

#include "model/conversations/buttons.hpp"
#include "model/conversations/message.hpp"
#include "model/ids.hpp"
#include "model/limits.hpp"

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <string_view>
#include <vector>

namespace caucus {

/// What a command pays before it runs. Work that depends on the stored data is
/// paid afterwards: see `frame::reply::units`.
struct quota_cost {
  /// Counts for `limits::user_commands_per_second`. One unit is the work of one
  /// small message to a small group.
  std::size_t units = 1;
  /// About how many bytes the command stores for good, in each replica. They
  /// count for `limits::user_bytes_per_day`. 0: it stores nothing, replaces old
  /// data, or undoes something that was paid for. So a user beyond that limit
  /// can still read, mark and delete.
  std::size_t bytes = 0;
};

// How much costs one unit. Reading a row takes a few look-ups, while messages
// and members lie side by side. Telling a person takes a look-up of sessions
// and often a write to a socket. Each command in a shard's log costs a unit.
inline constexpr std::size_t rows_per_unit = 8;
inline constexpr std::size_t messages_per_unit = 16;
inline constexpr std::size_t members_per_unit = 64;
inline constexpr std::size_t people_per_unit = 200;
inline constexpr std::size_t bytes_per_unit = 8 * 1024; // written
inline constexpr std::size_t read_bytes_per_unit = 32 * 1024;

/// For a frame to a conversation. The price has a ceiling, because absent
/// members cause no work, and the group's pace bounds the work for the others.
[[nodiscard]] constexpr std::size_t
fan_out_units(std::size_t members) noexcept {
  constexpr std::size_t units_max = 25;
  return std::min(members / people_per_unit, units_max);
}

/// A row with its key, plus the row that remembers its `cid`.
inline constexpr std::size_t row_bytes = 200;
/// A member's row in the group, plus one in the member's own list.
inline constexpr std::size_t member_bytes = 300;

/// An entry without its content. The conversation's id is in the entry's row,
/// in that of its `cid`, and in the event feed.
[[nodiscard]] inline std::size_t entry_bytes(const conv_id& conv) noexcept {
  return row_bytes + 3 * conv.value().size();
}

[[nodiscard]] inline std::size_t
name_bytes(const std::vector<user_id>& users) noexcept {
  std::size_t bytes = 0;
  for (const auto& user : users)
    bytes += user.value().size();
  return bytes;
}

[[nodiscard]] inline std::size_t
button_bytes(const std::optional<button_set>& buttons) noexcept {
  if (!buttons)
    return 0;
  auto bytes = name_bytes(buttons->allowed);
  if (buttons->decision)
    bytes += buttons->decision->body.size();
  for (const auto& action : buttons->actions)
    bytes += action.id.size() + action.label.size();
  return bytes;
}

/// For reading or writing the rows with this much text of an open message.
[[nodiscard]] constexpr std::size_t chunk_units(std::size_t bytes) noexcept {
  return bytes / limits::stream_chunk_bytes / rows_per_unit;
}

/// Terms of the search index that cost a unit, and the size of a rare one.
inline constexpr std::size_t terms_per_unit = 32;
inline constexpr std::size_t term_bytes = 20;

/// About how many terms the search index makes of a text or a body: one for
/// each word, and one for each letter of scripts such as Han.
[[nodiscard]] std::size_t estimate_terms(std::string_view text) noexcept;

/// Adds the price of indexing `text`. That of a short text is in `price`.
[[nodiscard]] inline quota_cost with_indexing(quota_cost price,
                                              std::string_view text) noexcept {
  const auto units = estimate_terms(text) / terms_per_unit;
  return {price.units + units,
          price.bytes + units * terms_per_unit * term_bytes};
}

/// For the rows of the directory by which a long title is found.
[[nodiscard]] inline std::size_t title_units(std::string_view title) noexcept {
  return estimate_terms(title) / rows_per_unit;
}

/// What was read for an answer.
struct reading {
  std::size_t rows = 0;
  std::size_t messages = 0;
  std::size_t members = 0;
  std::size_t bytes = 0;

  constexpr reading& operator+=(const reading& more) noexcept {
    rows += more.rows;
    messages += more.messages;
    members += more.members;
    bytes += more.bytes;
    return *this;
  }

  [[nodiscard]] constexpr std::uint32_t units() const noexcept {
    return static_cast<std::uint32_t>(
      rows / rows_per_unit + messages / messages_per_unit
      + members / members_per_unit + bytes / read_bytes_per_unit);
  }
};

/// What it costs to find out who sees a user's presence, and to tell them.
/// `hidden`: the people whom a block keeps from seeing it.
[[nodiscard]] constexpr std::uint32_t
presence_units(std::size_t conversations, std::size_t hidden = 0) noexcept {
  const auto read = std::min(conversations, 3 * limits::presence_peers_max);
  return reading{.rows = read + hidden, .members = read}.units();
}

} // namespace caucus
