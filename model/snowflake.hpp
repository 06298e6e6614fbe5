// Builds and parses Snowflake message ids, which embed a timestamp.
#pragma once

#include "model/ids.hpp"
#include "model/time.hpp"

namespace caucus::snowflake {

/// 2024-01-01T00:00:00Z.
inline constexpr unix_ms epoch_ms = 1'704'067'200'000;
inline constexpr unsigned node_bits = 10;
inline constexpr unsigned count_bits = 12;
inline constexpr std::uint64_t ids_per_ms = 1ULL << count_bits;

/// Builds an id. A time before `epoch_ms` is clamped to `epoch_ms`.
[[nodiscard]] constexpr message_id make(unix_ms ms, node_id node,
                                        std::uint64_t count) noexcept {
  auto since = ms > epoch_ms ? static_cast<std::uint64_t>(ms - epoch_ms) : 0;
  return message_id{(since << (node_bits + count_bits))
                    | (std::uint64_t{node.value()} << count_bits)
                    | (count & (ids_per_ms - 1))};
}

/// The timestamp in an id. It can be in the future after a fast clock was
/// corrected, because ids must increase. Use `display_time` for display.
[[nodiscard]] constexpr unix_ms time_of(message_id id) noexcept {
  return epoch_ms
         + static_cast<unix_ms>(id.value() >> (node_bits + count_bits));
}

/// The timestamp embedded in a message id counts as the message's time if it
/// differs from the wall clock by at most this many milliseconds.
inline constexpr unix_ms time_error_max = 1000;

/// The separate timestamp to store with a message id assigned at `now`, or 0 if
/// the id's own timestamp is accurate enough.
[[nodiscard]] constexpr unix_ms ts_beside(message_id id, unix_ms now) noexcept {
  const auto error = time_of(id) - now;
  return error > time_error_max || error < -time_error_max ? now : 0;
}

/// When a message was sent, by the wall clock. Clients get this as `ts`.
[[nodiscard]] constexpr unix_ms display_time(message_id id,
                                             unix_ms ts) noexcept {
  return ts != 0 ? ts : time_of(id);
}

} // namespace caucus::snowflake

namespace caucus {

/// The storage key of the message id generator's high-water mark: a time later
/// than that of every message id issued by this node, as decimal Unix
/// milliseconds.
inline constexpr std::string_view fact_sequencer_high_water_mark
  = "sequencer_horizon_ms";

} // namespace caucus
