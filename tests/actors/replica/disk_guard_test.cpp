// Tests which actors are notified when a disk is slow or full.
#include "actors/replica/disk_writers.hpp"
#include "actors/runtime/actor_clock.hpp"
#include "model/limits.hpp"
#include "tests/fixtures/actors/deterministic.hpp"
#include "tests/fixtures/cluster/link_nodes.hpp"

#include <doctest/doctest.h>

#include <memory>

namespace disk_guard_test {

using namespace caucus;
using test::as_actor;
using test::record;
using test::recorder;

namespace {

struct guarded_disk : test::deterministic {
  guarded_disk() {
    services->actors.node = node_id{3};
    services->actors.rebalancer
      = as_actor<rebalancer_actor>(spawn<recorder>("rebalancer", rebalancer));
    guard = keep(spawn_disk_guard(
      system(), disk_guard_deps{
                  services, {stats}, [free = free] { return *free; }, 1000}));
    run();
  }
  ~guarded_disk() { services->actors.clear(); }

  services_ptr services = std::make_shared<node_services>();
  std::shared_ptr<record> rebalancer = std::make_shared<record>();
  std::shared_ptr<disk_stats> stats = std::make_shared<disk_stats>();
  std::shared_ptr<std::optional<std::uint64_t>> free
    = std::make_shared<std::optional<std::uint64_t>>(5000);
  disk_guard_actor guard;
};

} // namespace

TEST_CASE_FIXTURE(
  guarded_disk,
  "a hanging write is reported to the rebalancer before it ends") {
  advance(limits::disk_look_interval);
  CHECK(rebalancer->all<node_fitness>().empty());
  const disk_batch write{*stats, &system()};
  advance(limits::disk_slow + limits::disk_look_interval);
  const auto told = rebalancer->all<node_fitness>();
  REQUIRE(told.size() == 1);
  CHECK(told[0].node == node_id{3});
  CHECK(told[0].obstacle == lead_obstacle::slow_disk);
  CHECK(services->status.space_level == disk_space_level::enough);
}

TEST_CASE_FIXTURE(guarded_disk, "a node with damaged data is unfit to lead") {
  for (const bool is_corrupt : {true, false}) {
    services->status.is_corrupt = is_corrupt;
    advance(limits::disk_look_interval);
  }
  const auto told = rebalancer->all<node_fitness>();
  REQUIRE(told.size() == 2);
  CHECK(told[0].obstacle == lead_obstacle::damaged_data);
  CHECK(told[1].obstacle == lead_obstacle::none);
}

TEST_CASE_FIXTURE(guarded_disk, "all actors see the free space, and the "
                                "rebalancer is notified once per change") {
  *free = 900;
  advance(limits::disk_look_interval);
  CHECK(services->status.space_level == disk_space_level::low);
  *free = 200;
  advance(4 * limits::disk_look_interval);
  CHECK(services->status.space_level == disk_space_level::exhausted);
  CHECK(rebalancer->all<node_fitness>().size() == 1);
  *free = 2000;
  advance(limits::disk_look_interval);
  CHECK(services->status.space_level == disk_space_level::enough);
  const auto told = rebalancer->all<node_fitness>();
  REQUIRE(told.size() == 2);
  CHECK(told[0].obstacle == lead_obstacle::low_disk);
  CHECK(told[1].obstacle == lead_obstacle::none);
}

TEST_CASE_FIXTURE(
  guarded_disk,
  "writes are allowed if the file system does not report its free space") {
  free->reset();
  advance(limits::disk_look_interval);
  CHECK(services->status.space_level == disk_space_level::enough);
}

TEST_CASE_FIXTURE(guarded_disk, "uploads stop before messages do") {
  for (const auto bytes : {1999U, 2000U}) {
    *free = bytes;
    advance(limits::disk_look_interval);
    CHECK(services->status.space_level == disk_space_level::enough);
    CHECK(services->status.has_space_for_uploads.load() == (bytes == 2000));
  }
}

} // namespace disk_guard_test
