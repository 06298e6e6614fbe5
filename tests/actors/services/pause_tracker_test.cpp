// Tests when a node trusts its cluster map after a pause.
#include "actors/services/pause_tracker.hpp"

#include <doctest/doctest.h>

using namespace caucus;

namespace pause_tracker_test {

constexpr mono_ms longest = in_ms(limits::stall_time_max);

TEST_CASE("a node that ticks, or never has, trusts its map") {
  pause_tracker pauses;
  CHECK(pauses.trusts_map(1'000'000));
  for (mono_ms now = 0; now < 10 * longest; now += longest - 1) {
    CHECK_FALSE(pauses.tick(now));
    CHECK_FALSE(pauses.was_paused_lately(now));
  }
}

TEST_CASE("only a confirmation after the first tick ends a pause's doubt") {
  pause_tracker pauses;
  pauses.tick(0);
  CHECK_FALSE(pauses.trusts_map(longest));
  pauses.confirm_map(longest);
  CHECK_FALSE(pauses.trusts_map(longest));
  CHECK(pauses.tick(longest));
  CHECK_FALSE(pauses.tick(longest + 1));
  CHECK_FALSE(pauses.trusts_map(longest + 1));
  pauses.confirm_map(longest + 2);
  CHECK(pauses.trusts_map(longest + 2));

  const auto end = longest + in_ms(limits::hang_time_max);
  for (mono_ms now = longest + 1000; now < end; now += 1000) {
    CHECK_FALSE(pauses.tick(now));
    CHECK(pauses.was_paused_lately(now));
  }
  CHECK_FALSE(pauses.was_paused_lately(end));
}

} // namespace pause_tracker_test
