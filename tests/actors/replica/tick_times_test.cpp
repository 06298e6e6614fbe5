// Tests when a Raft replica must schedule another timer tick.
#include "actors/replica/tick_times.hpp"

#include <doctest/doctest.h>

namespace tick_times_test {

using namespace caucus;

TEST_CASE("one tick is enough for all later deadlines") {
  tick_times ticks;
  CHECK(ticks.arm(1000));
  CHECK_FALSE(ticks.arm(1000));
  CHECK_FALSE(ticks.arm(1700));
}

TEST_CASE("an earlier deadline needs its own tick") {
  tick_times ticks;
  CHECK(ticks.arm(1000));
  CHECK(ticks.arm(200));
  CHECK_FALSE(ticks.arm(300));
  ticks.fired(200);
  CHECK_FALSE(ticks.arm(1400)); // the tick at 1000 is still to come
  CHECK(ticks.arm(600));
}

TEST_CASE("a tick is done once it arrives, even if it is late") {
  tick_times ticks;
  CHECK(ticks.arm(1000));
  ticks.fired(1003);
  CHECK(ticks.arm(2000));
}

TEST_CASE("heartbeats of different groups are due at the same time") {
  CHECK(next_beat(3 * raft_beat + 1) == 4 * raft_beat);
  CHECK(next_beat(4 * raft_beat - 1) == 4 * raft_beat);
  CHECK(next_beat(4 * raft_beat) == 4 * raft_beat);
}

TEST_CASE("followers look at their timeouts together, and never late") {
  CHECK(next_check(100, 1510) == 1500);
  CHECK(next_check(200, 1999) == 1500);
  CHECK(next_check(1500, 1510) == 1510);
}

} // namespace tick_times_test
