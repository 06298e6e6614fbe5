// Chooses the next message ids. Time is an argument.
#pragma once

#include "actors/messages/id_lease.hpp"
#include "model/limits.hpp"
#include "model/snowflake.hpp"
#include "support/invariant.hpp"

#include <algorithm>
#include <optional>

namespace caucus {

/// Leases Snowflake ids that always rise, whatever the wall clock does. It is a
/// hybrid logical clock (Kulkarni et al. 2014). Its logical part is the count
/// in the Snowflake, and then the milliseconds.
///
/// A durable mark, the horizon, is above every id that was leased. It is
/// `limits::sequencer_horizon` ahead of the wall clock. If the logical clock is
/// ahead of the wall clock, the mark is ahead of it by a tenth of that. After a
/// restart, leases wait until the clock has passed the mark, so that ids show
/// the true time. If that would take longer than `limits::sequencer_horizon`,
/// the clock was set back: then ids start at the mark.
class sequencer_logic {
public:
  /// `horizon_ms`: the durable mark that was found; 0: this node never ran.
  sequencer_logic(node_id node, unix_ms horizon_ms) noexcept
    : node_(node), ms_(std::max(horizon_ms, snowflake::epoch_ms)),
      horizon_ms_(horizon_ms) {}

  /// Leases ids of one millisecond, above `floor` and all earlier ones. `count`
  /// is cut to [1, limits::lease_ids_max]. If the result is empty and `hold` is
  /// not 0, ask again after that time. If `hold` is 0, the durable mark is too
  /// low: persist `high_water_mark_due`, call `high_water_mark_persisted`, and
  /// ask again.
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
      // A node with a higher number may have made the floor: use the next ms.
      ms = snowflake::time_of(floor) + 1;
      next = 0;
    }
    if (ms >= horizon_ms_) {
      wanted_ms_ = std::max(wanted_ms_, ms);
      return std::nullopt;
    }
    const auto first = snowflake::make(ms, node_, next);
    check_invariant(
      first > floor,
      "leased ids are greater than the conversation's existing ids");
    check_invariant(ms > ms_ || (ms == ms_ && next >= next_),
                    "leases never overlap");
    check_invariant(next + count <= snowflake::ids_per_ms,
                    "a lease stays within this node's id range");
    check_invariant(snowflake::time_of(first) < horizon_ms_,
                    "ids stay below the durable high-water mark");
    fresh_ = false;
    ms_ = ms;
    next_ = next + count;
    return id_lease{first, count};
  }

  /// Milliseconds until the clock has passed the mark of the run before; 0:
  /// nothing to wait for.
  [[nodiscard]] unix_ms hold(unix_ms now_ms) const noexcept {
    const auto left = ms_ - now_ms;
    return fresh_ && left > 0 && left <= ahead_of_clock_ms ? left : 0;
  }

  /// The mark to persist now, if one is due. It is due early enough that a
  /// steady stream of leases never waits for it.
  [[nodiscard]] std::optional<unix_ms>
  high_water_mark_due(unix_ms now_ms) const noexcept {
    now_ms = believable(now_ms);
    // While leases are held back, only the clock counts. Otherwise several
    // quick restarts would push the mark further and further ahead.
    const auto logic_ms = hold(now_ms) > 0 ? 0 : std::max(ms_, wanted_ms_);
    const auto half = std::max(now_ms + ahead_of_clock_ms / 2,
                               logic_ms + ahead_of_logic_ms / 2);
    if (horizon_ms_ > half)
      return std::nullopt;
    return std::max(now_ms + ahead_of_clock_ms, logic_ms + ahead_of_logic_ms);
  }

  /// Call this when `horizon_ms` is durable.
  void high_water_mark_persisted(unix_ms horizon_ms) noexcept {
    horizon_ms_ = std::max(horizon_ms_, horizon_ms);
  }

private:
  static constexpr unix_ms ahead_of_clock_ms = in_ms(limits::sequencer_horizon);
  static constexpr unix_ms ahead_of_logic_ms = ahead_of_clock_ms / 10;

  /// Limits a wrong clock to 69 years after the epoch. Ids have room for 139
  /// years: an id near the end would leave no room for later ones.
  static constexpr unix_ms believable(unix_ms clock_ms) noexcept {
    constexpr auto years_69 = unix_ms{1} << 41;
    return std::min(clock_ms, snowflake::epoch_ms + years_69);
  }

  node_id node_;
  /// Ids below (ms_, next_) are used up.
  unix_ms ms_;
  std::uint64_t next_ = 0;
  /// No lease yet: `ms_` is the mark of the run before.
  bool fresh_ = true;
  /// Durable: no id of this millisecond or later was leased.
  unix_ms horizon_ms_;
  /// The highest millisecond that a refused lease needed.
  unix_ms wanted_ms_ = 0;
};

} // namespace caucus
