// Allocates message ids. The caller passes in the time.
#pragma once

#include "actors/messages/id_lease.hpp"
#include "model/limits.hpp"
#include "model/snowflake.hpp"
#include "support/invariant.hpp"

#include <algorithm>
#include <optional>

namespace caucus {

/// Leases Snowflake ids that always increase, even if the wall clock does not.
/// This is a hybrid logical clock (Kulkarni et al. 2014), whose logical part is
/// the id's counter and overflows into the milliseconds.
///
/// A durable high-water mark (`high_water_mark_ms`) stays above every leased
/// id. It is `limits::high_water_mark_lead` ahead of the wall clock, or a tenth
/// of that ahead of the logical clock, whichever is later. After a restart,
/// leases wait until the clock passes the high-water mark, so that ids reflect
/// the true time. A wait longer than `limits::high_water_mark_lead` means that
/// the clock was set back, and ids then start at the high-water mark
/// immediately.
class sequencer_logic {
public:
  /// `high_water_mark_ms` is the stored upper bound on id timestamps (the
  /// high-water mark), or 0 on the node's first run.
  sequencer_logic(node_id node, unix_ms high_water_mark_ms) noexcept
    : node_(node), ms_(std::max(high_water_mark_ms, snowflake::epoch_ms)),
      high_water_mark_ms_(high_water_mark_ms) {}

  /// Leases ids within one millisecond, greater than `floor` and all earlier
  /// ids. `count` is clamped to [1, limits::lease_ids_max]. On nullopt, retry
  /// after `hold` milliseconds. If `hold` is 0, the high-water mark is too low:
  /// persist `high_water_mark_due`, call `high_water_mark_persisted`, and
  /// retry.
  [[nodiscard]] std::optional<id_lease>
  lease(unix_ms now_ms, std::uint32_t count, message_id floor) noexcept {
    now_ms = believable(now_ms);
    if (hold(now_ms) > 0)
      return std::nullopt;
    count = std::clamp(count, std::uint32_t{1}, limits::lease_ids_max);
    auto ms = std::max(ms_, now_ms);
    auto next = ms == ms_ ? next_ : 0;
    if (next + count > snowflake::ids_per_ms) {
      ++ms;
      next = 0;
    }
    if (snowflake::make(ms, node_, next) <= floor) {
      // Use the next millisecond. Within one millisecond, ids sort by node id,
      // and `floor` may come from a higher-numbered node.
      ms = snowflake::time_of(floor) + 1;
      next = 0;
    }
    if (ms >= high_water_mark_ms_) {
      wanted_ms_ = std::max(wanted_ms_, ms);
      return std::nullopt;
    }
    const auto first = snowflake::make(ms, node_, next);
    check_invariant(
      first > floor,
      "leased ids must be greater than the conversation's existing ids");
    check_invariant(ms > ms_ || (ms == ms_ && next >= next_),
                    "leased message id ranges must never overlap");
    check_invariant(next + count <= snowflake::ids_per_ms,
                    "leased message ids must stay within this node's id range");
    check_invariant(snowflake::time_of(first) < high_water_mark_ms_,
                    "message ids must stay below the durable high-water mark");
    fresh_ = false;
    ms_ = ms;
    next_ = next + count;
    return id_lease{first, count};
  }

  /// Returns the milliseconds until the clock passes the previous run's upper
  /// bound on id timestamps, or 0 if no wait is needed.
  [[nodiscard]] unix_ms hold(unix_ms now_ms) const noexcept {
    const auto left = ms_ - now_ms;
    return fresh_ && left > 0 && left <= ahead_of_clock_ms ? left : 0;
  }

  /// Returns the next upper bound on id timestamps to persist, if due. It is
  /// due early enough that a steady stream of id requests never waits for the
  /// write.
  [[nodiscard]] std::optional<unix_ms>
  high_water_mark_due(unix_ms now_ms) const noexcept {
    now_ms = believable(now_ms);
    // During the wait after a restart, use only the wall clock. Otherwise,
    // quick restarts would push the high-water mark further and further ahead.
    const auto logic_ms = hold(now_ms) > 0 ? 0 : std::max(ms_, wanted_ms_);
    const auto half = std::max(now_ms + ahead_of_clock_ms / 2,
                               logic_ms + ahead_of_logic_ms / 2);
    if (high_water_mark_ms_ > half)
      return std::nullopt;
    return std::max(now_ms + ahead_of_clock_ms, logic_ms + ahead_of_logic_ms);
  }

  /// Call this when the new upper bound on id timestamps, `high_water_mark_ms`,
  /// is durable.
  void high_water_mark_persisted(unix_ms high_water_mark_ms) noexcept {
    high_water_mark_ms_ = std::max(high_water_mark_ms_, high_water_mark_ms);
  }

private:
  static constexpr unix_ms ahead_of_clock_ms
    = in_ms(limits::high_water_mark_lead);
  static constexpr unix_ms ahead_of_logic_ms = ahead_of_clock_ms / 10;

  /// Caps a wrong clock at 69 years after the epoch. Ids can represent 139
  /// years, and an id near that limit would exhaust the id space.
  static constexpr unix_ms believable(unix_ms clock_ms) noexcept {
    constexpr auto years_69 = unix_ms{1} << 41;
    return std::min(clock_ms, snowflake::epoch_ms + years_69);
  }

  node_id node_;
  /// The timestamp and counter of the next free id. All lower ids are used up.
  unix_ms ms_;
  std::uint64_t next_ = 0;
  /// True until the first id is allocated. Until then, `ms_` is the previous
  /// run's upper bound on id timestamps.
  bool fresh_ = true;
  /// The durable high-water mark. Every leased id has an earlier timestamp.
  unix_ms high_water_mark_ms_;
  /// The highest timestamp needed by a request for ids that had to wait for the
  /// high-water mark to be raised.
  unix_ms wanted_ms_ = 0;
};

} // namespace caucus
