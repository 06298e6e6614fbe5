// Limits for deferred Raft commands: receipts, last-seen times and push
// bookkeeping.
#pragma once

#include <chrono>
#include <cstddef>

namespace caucus::limits {

using namespace std::chrono_literals;

/// A deferred command waits for its shard's next urgent command, but at most
/// until the wall clock reaches a multiple of this interval.
inline constexpr auto deferral_tick = 500ms;
/// A node starts to defer commands when they arrive more often than once per
/// `deferral_quiet_interval`, after a burst of `deferral_burst`.
inline constexpr auto deferral_quiet_interval = 250ms;
inline constexpr int deferral_burst = 64;
/// A node stops deferring at most this long after the last deferred command.
inline constexpr auto deferral_cooldown = 3s;
/// A client is assumed to await each receipt if, this many times in a row, it
/// sends the next receipt within `awaited_receipt_gap` of the response. Its
/// receipts are then not deferred.
inline constexpr unsigned awaited_receipt_streak = 2;
inline constexpr auto awaited_receipt_gap = 250ms;
/// Maximum deferred receipts per connection. Further receipts are committed
/// immediately, so that they do not use up `in_flight_max`.
inline constexpr std::size_t deferred_receipts_max = 16;

} // namespace caucus::limits
