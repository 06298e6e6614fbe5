// Tests when a slow or full disk bars a node from Raft leadership, and when the
// node may lead again.
#include "cluster/disk_health.hpp"
#include "cluster/move_slots.hpp"
#include "model/limits.hpp"

#include <doctest/doctest.h>

#include <chrono>

namespace disk_health_test {

using namespace caucus;
using namespace std::chrono_literals;

namespace {

constexpr std::uint64_t min_free = 1000;

/// A simulated disk whose health is sampled as often as on a real node.
struct disk {
  /// Repeats the same measurement for the given time.
  void watch(std::chrono::milliseconds time, std::chrono::milliseconds oldest) {
    for (auto passed = 0ms; passed < time;
         passed += limits::disk_look_interval) {
      now += std::chrono::milliseconds{limits::disk_look_interval}.count();
      monitor.look({oldest, free, sync_us, synced_at}, now);
    }
  }

  /// One sync that takes `time`, and then no writes for `pause`.
  void sync(std::chrono::milliseconds time, std::chrono::milliseconds pause) {
    now += time.count();
    sync_us = in_us(time);
    synced_at = now;
    monitor.look({0ms, free, sync_us, synced_at}, now);
    watch(pause, 0ms);
  }

  cluster::disk_health monitor{min_free};
  mono_ms now = 1000;
  std::uint64_t free = 10 * min_free;
  std::int64_t sync_us = 0;
  mono_ms synced_at = 0;
};

} // namespace

TEST_CASE_FIXTURE(disk,
                  "a write that takes a second is reported before it ends") {
  watch(1s, 999ms);
  CHECK(monitor.obstacle() == lead_obstacle::none);
  watch(250ms, 1000ms);
  CHECK(monitor.obstacle() == lead_obstacle::slow_disk);
  CHECK(monitor.space_level()
        == disk_space_level::enough); // followers continue to write
}

TEST_CASE_FIXTURE(
  disk, "a slow disk counts as healthy after some time without a slow write") {
  watch(250ms, 5s);
  watch(limits::fault_recovery_min - 500ms, 0ms);
  CHECK(monitor.obstacle() == lead_obstacle::slow_disk);
  SUBCASE("it is healthy then") {
    watch(500ms, 0ms);
    CHECK(monitor.obstacle() == lead_obstacle::none);
  }
  SUBCASE("a slow write restarts the time") {
    watch(250ms, 300ms);
    watch(limits::fault_recovery_min - 500ms, 0ms);
    CHECK(monitor.obstacle() == lead_obstacle::slow_disk);
  }
}

TEST_CASE("a disk is slow if most syncs are, however few there are") {
  for (const auto pause : {0ms, 1000ms, 600'000ms}) {
    CAPTURE(pause.count());
    disk one;
    for (int i = 0; i < 20; ++i)
      one.sync(2ms, pause);
    for (int i = 0; i < (pause == 0ms ? 10 : 5); ++i)
      one.sync(700ms, pause);
    CHECK(one.monitor.has_slow_syncs());
    CHECK(one.monitor.obstacle() == lead_obstacle::slow_disk);
    CHECK(one.monitor.sync_us() == 700'000);
    one.watch(1min, 0ms); // silence is no sign of recovery
    CHECK(one.monitor.has_slow_syncs());
    one.sync(2ms, limits::fault_recovery_min);
    CHECK_FALSE(one.monitor.has_slow_syncs());
    CHECK(one.monitor.obstacle() == lead_obstacle::none);
  }
}

TEST_CASE_FIXTURE(disk, "occasional slow syncs raise no warning") {
  for (int round = 0; round < 20; ++round) {
    for (int i = 0; i < 4; ++i) {
      sync(900ms, 1s);
      CHECK(monitor.obstacle() == lead_obstacle::none);
    }
    for (int i = 0; i < 5; ++i)
      sync(2ms, 1s);
  }
  watch(5s, 5s); // one write hangs
  CHECK(monitor.obstacle() == lead_obstacle::slow_disk);
  CHECK_FALSE(monitor.has_slow_syncs());
}

TEST_CASE_FIXTURE(disk, "each relapse doubles the time, up to a limit") {
  const auto time_to_recover = [this] {
    watch(250ms, 1s);
    auto time = 0ms;
    while (monitor.obstacle() != lead_obstacle::none) {
      watch(250ms, 0ms);
      time += 250ms;
    }
    return time;
  };
  for (auto time = limits::fault_recovery_min; time < 256s; time *= 2)
    CHECK(time_to_recover() == time);
  CHECK(time_to_recover() == 256s);
  CHECK(time_to_recover() == limits::fault_recovery_max);
  CHECK(time_to_recover() == limits::fault_recovery_max);
  watch(limits::fault_relapse_time, 0ms);
  CHECK(time_to_recover() == limits::fault_recovery_min);
}

TEST_CASE_FIXTURE(
  disk,
  "writes are refused below the minimum, until 25 % more than that is free") {
  const auto room_at = [this](std::uint64_t bytes) {
    free = bytes;
    watch(250ms, 0ms);
    CHECK((monitor.obstacle() == lead_obstacle::none)
          == (monitor.space_level() == disk_space_level::enough));
    return monitor.space_level();
  };
  CHECK(room_at(1000) == disk_space_level::enough);
  CHECK(room_at(999) == disk_space_level::low);
  CHECK(room_at(1249) == disk_space_level::low);
  CHECK(room_at(1250) == disk_space_level::enough);
  CHECK(room_at(1000) == disk_space_level::enough);
  CHECK(room_at(250) == disk_space_level::low);
  CHECK(room_at(249) == disk_space_level::exhausted);
  CHECK(room_at(311) == disk_space_level::exhausted);
  CHECK(room_at(312) == disk_space_level::low);
  CHECK(room_at(2000) == disk_space_level::enough);
}

TEST_CASE("without a minimum, the whole disk is used") {
  cluster::disk_health monitor{0};
  monitor.look({0ms, 0}, 1);
  CHECK(monitor.space_level() == disk_space_level::enough);
}

TEST_CASE("a node transfers leadership of a few groups at a time") {
  cluster::leadership_transfer_slots slots;
  std::uint16_t begun = 0;
  while (slots.enter(shard_id{begun}, 1))
    ++begun;
  CHECK(begun == limits::leadership_transfers_max);
  // This Raft group's leadership transfer is already in progress.
  CHECK_FALSE(slots.enter(shard_id{0}, 1));
  CHECK(slots.leave(shard_id{0}));
  CHECK_FALSE(slots.leave(shard_id{0}));
  CHECK(slots.enter(shard_id{50}, 2));
  CHECK_FALSE(slots.enter(shard_id{51}, 2));
  // If a leadership transfer never completes, its slot is freed after a
  // timeout.
  const auto at
    = 1
      + std::chrono::milliseconds{limits::leadership_transfer_timeout}.count();
  CHECK_FALSE(slots.has(shard_id{1}, at));
  CHECK(slots.has(shard_id{50}, at));
  CHECK(slots.enter(shard_id{51}, at));
}

} // namespace disk_health_test
