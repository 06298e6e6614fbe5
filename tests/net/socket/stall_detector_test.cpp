// Tests how long an I/O thread remembers that it has stalled.
#include "net/socket/stall_detector.hpp"

#include <doctest/doctest.h>

namespace stall_detector_test {

using namespace caucus;

TEST_CASE(
  "a stall keeps its number from before the next tick until it is old") {
  net::stall_detector detector;
  mono_ms now = 1000;
  detector.tick(now, now);
  CHECK(detector.recent_stall(now, now) == 0);
  for (const std::uint32_t number : {1U, 2U}) {
    now += in_ms(limits::stall_time_max) + 1;
    const auto forgotten = now + in_ms(limits::hang_time_max);
    for (; now < forgotten; now += 1000) {
      CHECK(detector.recent_stall(now, now) == number);
      detector.tick(now, now);
    }
    detector.tick(now, now);
    CHECK(detector.recent_stall(now, now) == 0);
  }
}

} // namespace stall_detector_test
