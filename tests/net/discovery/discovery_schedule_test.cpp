// Tests which address a joining node tries next, and when.
#include "model/limits.hpp"
#include "net/discovery/discovery_schedule.hpp"

#include <doctest/doctest.h>

#include <set>
#include <string>

namespace discovery_schedule_test {

using namespace caucus;
using namespace caucus::net;
using namespace std::chrono_literals;

namespace {

constexpr discovery_schedule::time_point start{1h};

} // namespace

TEST_CASE("a new address is tried immediately, and again only after a wait") {
  discovery_schedule schedule{"me:1"};
  CHECK_FALSE(schedule.next(start));
  schedule.add("a:1", start);
  CHECK(schedule.next(start) == "a:1");
  CHECK_FALSE(schedule.next(start));
  schedule.add("a:1", start);
  CHECK_FALSE(schedule.next(start));
  CHECK(schedule.next(start + limits::discovery_retry_min) == "a:1");
}

TEST_CASE("the node's own address is never tried") {
  discovery_schedule schedule{"me:1"};
  schedule.add("me:1", start);
  CHECK(schedule.size() == 0);
}

TEST_CASE("addresses take turns, starting with the one that waited longest") {
  discovery_schedule schedule{"me:1"};
  schedule.add("b:1", start);
  schedule.add("a:1", start + 1ms);
  CHECK(schedule.next(start + 1ms) == "b:1");
  CHECK(schedule.next(start + 1ms) == "a:1");
  CHECK_FALSE(schedule.next(start + 1ms));
}

TEST_CASE("the wait for a failing address grows up to a limit") {
  discovery_schedule schedule{"me:1"};
  schedule.add("a:1", start);
  auto now = start;
  auto tries = 0;
  for (; now < start + 60s; now += 10ms)
    if (schedule.next(now))
      ++tries;
  CHECK(tries > 60s / limits::discovery_retry_max);
  CHECK(tries < 60s / limits::discovery_retry_max + 10);
}

TEST_CASE("addresses beyond the limit are ignored") {
  discovery_schedule schedule{"me:1"};
  for (std::size_t i = 0; i < limits::discovery_addresses_max + 10; ++i)
    schedule.add("h:" + std::to_string(i + 1), start);
  CHECK(schedule.size() == limits::discovery_addresses_max);
}

TEST_CASE("a failed address from discovery can be replaced by a new one, a "
          "seed cannot") {
  discovery_schedule schedule{"me:1"};
  schedule.add("seed:1", start);
  REQUIRE(schedule.next(start) == "seed:1");
  for (std::size_t i = 1; i < limits::discovery_addresses_max; ++i)
    schedule.add("h:" + std::to_string(i), start, true);
  schedule.add("early:1", start, true); // dropped: none has failed yet
  const auto failed = schedule.next(start);
  schedule.add("new:1", start, true);
  CHECK(schedule.size() == limits::discovery_addresses_max);
  std::set<std::string> tried;
  for (auto now = start; now < start + 10s; now += 1ms)
    if (const auto next = schedule.next(now))
      tried.insert(*next);
  CHECK(tried.contains("seed:1"));
  CHECK(tried.contains("new:1"));
  CHECK_FALSE(tried.contains("early:1"));
  CHECK_FALSE(tried.contains(failed.value()));
}

} // namespace discovery_schedule_test
