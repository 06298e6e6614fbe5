#include "actors/sequencer/sequencer_logic.hpp"
#include "model/limits.hpp"

#include <doctest/doctest.h>

#include <random>

namespace sequencer_logic_test {

using namespace caucus;

namespace {

constexpr unix_ms now = snowflake::epoch_ms + 1'000'000;
constexpr node_id node{5};

/// Returns an id generator whose persisted high-water mark, the upper bound for
/// the timestamps in its ids, is in the far future.
sequencer_logic ready() {
  sequencer_logic logic{node, 0};
  logic.high_water_mark_persisted(now + 1'000'000'000);
  return logic;
}

message_id last_of(const id_lease& lease) {
  return message_id{lease.first.value() + lease.count - 1};
}

} // namespace

TEST_CASE("leases rise and never overlap while the clock stands still") {
  auto logic = ready();
  message_id last;
  for (int i = 0; i < 1000; ++i) {
    const auto lease = logic.lease(now, 64, {});
    REQUIRE(lease);
    CHECK(lease->first > last);
    last = last_of(*lease);
    CHECK(snowflake::time_of(lease->first) == snowflake::time_of(last));
  }
  CHECK(snowflake::time_of(last) == now + 1000 / 64);
}

TEST_CASE("the first id of a millisecond has the clock's time") {
  auto logic = ready();
  CHECK(logic.lease(now, 1, {})->first == snowflake::make(now, node, 0));
  CHECK(logic.lease(now + 3, 1, {})->first
        == snowflake::make(now + 3, node, 0));
}

TEST_CASE("ids never go back, even if the clock does") {
  auto logic = ready();
  const auto before = *logic.lease(now, 64, {});
  const auto after = *logic.lease(now - 3'600'000, 64, {});
  CHECK(after.first > last_of(before));
}

TEST_CASE("a lease never crosses a millisecond") {
  auto logic = ready();
  for (int i = 0; i < 500; ++i) {
    const auto lease = *logic.lease(now, 63, {});
    CHECK(snowflake::time_of(lease.first)
          == snowflake::time_of(last_of(lease)));
  }
}

TEST_CASE("a lease is above the floor, even if that came from a higher node") {
  auto logic = ready();
  for (auto other : {node_id{0}, node, node_id{1023}}) {
    const auto floor = snowflake::make(now + 50, other, 4095);
    const auto lease = *logic.lease(now, 8, floor);
    CHECK(lease.first > floor);
    CHECK(snowflake::time_of(lease.first) <= now + 53);
  }
}

TEST_CASE("the number of ids is limited, and 0 means 1") {
  auto logic = ready();
  CHECK(logic.lease(now, 0, {})->count == 1);
  CHECK(logic.lease(now, 1'000'000, {})->count == limits::lease_ids_max);
}

TEST_CASE("nothing is leased before a high-water mark is durable") {
  sequencer_logic logic{node, 0};
  CHECK_FALSE(logic.lease(now, 1, {}));
  const auto due = logic.high_water_mark_due(now);
  REQUIRE(due);
  CHECK(*due == now + 1'000);
  logic.high_water_mark_persisted(*due);
  CHECK(logic.lease(now, 1, {}));
  CHECK_FALSE(logic.high_water_mark_due(now));
}

TEST_CASE(
  "the next high-water mark is due when half of the reserved range is used") {
  sequencer_logic logic{node, 0};
  logic.high_water_mark_persisted(now + 1'000);
  CHECK_FALSE(logic.high_water_mark_due(now + 499));
  CHECK(logic.high_water_mark_due(now + 500) == now + 1'500);
}

TEST_CASE("a floor above the high-water mark waits for a higher mark") {
  sequencer_logic logic{node, 0};
  logic.high_water_mark_persisted(now + 1'000);
  const auto floor = snowflake::make(now + 60'000, node_id{9}, 3);
  CHECK_FALSE(logic.lease(now, 1, floor));
  const auto due = logic.high_water_mark_due(now);
  REQUIRE(due);
  logic.high_water_mark_persisted(*due);
  const auto lease = logic.lease(now, 1, floor);
  REQUIRE(lease);
  CHECK(lease->first > floor);
}

TEST_CASE("after a restart, ids are above all earlier ones") {
  std::mt19937 rng{1};
  unix_ms stored = 0;
  message_id last;
  for (int run = 0; run < 50; ++run) {
    sequencer_logic logic{node, stored};
    unix_ms clock = now + static_cast<unix_ms>(rng() % 100);
    for (int i = 0; i < 100; ++i) {
      clock += static_cast<unix_ms>(rng() % 300) - 100;
      if (const auto due = logic.high_water_mark_due(clock); due && rng() % 2) {
        stored = *due;
        logic.high_water_mark_persisted(stored);
      }
      if (const auto lease = logic.lease(clock, 64, {})) {
        CHECK(lease->first > last);
        last = last_of(*lease);
      }
    }
  }
}

TEST_CASE("repeated restarts do not move ids far ahead of the clock") {
  unix_ms stored = 0;
  auto clock = now;
  for (int run = 0; run < 1000; ++run) {
    sequencer_logic logic{node, stored};
    clock += 10;
    if (const auto due = logic.high_water_mark_due(clock))
      logic.high_water_mark_persisted(stored = *due);
    CHECK(stored <= clock + 1'000);
    CHECK(logic.hold(clock) <= 1'000);
  }
}

TEST_CASE("after a restart, leases wait until the clock passes the old "
          "high-water mark") {
  sequencer_logic logic{node, now + 1'000};
  CHECK(logic.hold(now) == 1'000);
  CHECK_FALSE(logic.lease(now, 1, {}));
  CHECK(logic.hold(now + 999) == 1);
  CHECK_FALSE(logic.lease(now + 999, 1, {}));
  CHECK(logic.hold(now + 1'000) == 0);
  logic.high_water_mark_persisted(now + 2'000);
  const auto lease = logic.lease(now + 1'000, 1, {});
  REQUIRE(lease);
  CHECK(lease->first == snowflake::make(now + 1'000, node, 0));
}

TEST_CASE(
  "after a restart far below the high-water mark, ids run ahead of the clock") {
  sequencer_logic logic{node, now + 1'001};
  CHECK(logic.hold(now) == 0);
  logic.high_water_mark_persisted(*logic.high_water_mark_due(now));
  auto lease = logic.lease(now, 1, {});
  REQUIRE(lease);
  CHECK(snowflake::time_of(lease->first) == now + 1'001);
  // Once the sequencer issues ids, it does not pause when the clock approaches
  // the old high-water mark.
  CHECK(logic.hold(now + 500) == 0);
  const auto next = logic.lease(now + 500, 1, {});
  REQUIRE(next);
  CHECK(next->first > lease->first);
}

TEST_CASE("there are enough ids even if the clock is centuries ahead") {
  constexpr auto far = snowflake::epoch_ms + (unix_ms{1} << 42) + 5;
  sequencer_logic logic{node, 0};
  logic.high_water_mark_persisted(logic.high_water_mark_due(far).value());
  const auto lease = logic.lease(far, 64, {});
  REQUIRE(lease);
  CHECK(snowflake::time_of(lease->first) < far - (unix_ms{1} << 40));
  const auto next = logic.lease(now, 64, last_of(*lease));
  REQUIRE(next);
  CHECK(next->first > last_of(*lease));
}

} // namespace sequencer_logic_test
