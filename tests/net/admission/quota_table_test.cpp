// Tests the per-user and per-IP limits.
#include "net/admission/quota_table.hpp"

#include <doctest/doctest.h>

#include <string>
#include <vector>

namespace caucus::net::quota_table_test {

namespace {

using namespace std::chrono_literals;
using table = quota_table<std::string>;

constexpr table::time start = 1h;

} // namespace

TEST_CASE("the number of connections of each key is limited") {
  table all{{2, {}, {}}};
  auto one = all.enter("ann", start);
  const auto two = all.enter("ann", start);
  CHECK(one.wait_ms == 0);
  CHECK(two.wait_ms == 0);
  const auto three = all.enter("ann", start);
  CHECK(three.wait_ms == 5000);
  CHECK_FALSE(three.held);
  CHECK(all.enter("bob", start).held);
  one = {};
  CHECK(all.enter("ann", start).held);
}

TEST_CASE("the rate of new connections is limited") {
  table all{{0, rate::per_minute(2), {}}};
  CHECK(all.enter("ann", start).held);
  CHECK(all.enter("ann", start).held);
  CHECK(all.enter("ann", start).wait_ms == 30'000);
  CHECK(all.enter("bob", start).held);
  CHECK(all.enter("ann", start + 30s).held);
}

TEST_CASE("all connections of a key share one rate limit") {
  table all{{0, {}, rate::per_minute(2)}};
  auto one = all.enter("ann", start).held;
  auto two = all.enter("ann", start).held;
  CHECK(one.use(start) == 0);
  CHECK(two.use(start) == 0);
  CHECK(one.use(start) == 30'000);
  CHECK(all.use("ann", start) == 30'000);
  CHECK(all.use("bob", start) == 0);
  CHECK(table::pass{}.use(start) == 0);
}

TEST_CASE("a used-up rate limit survives the connection") {
  table all{{0, {}, rate::per_minute(1)}};
  CHECK(all.enter("ann", start).held.use(start) == 0);
  CHECK(all.enter("ann", start).held.use(start) == 60'000);
}

TEST_CASE("keys without recent use are forgotten") {
  table all{{0, {}, rate::per_minute(1)}};
  const auto stays = all.enter("stays", start).held;
  for (int i = 0; i < 100'000; ++i)
    (void)all.use(std::to_string(i), start + i * 1s);
  CHECK(all.counted() < 2 * limits::counted_sweep_min);
  CHECK(stays);
}

TEST_CASE("a full table does not count new keys until there is space") {
  table all{{1, {}, {}}, 10};
  std::vector<table::pass> held;
  for (int i = 0; i < 10; ++i)
    held.push_back(all.enter(std::to_string(i), start).held);
  for (int i = 0; i < 3; ++i) {
    const auto late = all.enter("late", start);
    CHECK(late.wait_ms == 0);
    CHECK_FALSE(late.held);
  }
  CHECK(all.enter("1", start).wait_ms != 0);
  held.clear();
  for (std::size_t i = 0; i < limits::counted_sweep_min; ++i)
    (void)all.enter("late", start);
  CHECK(all.enter("late", start).held);
}

} // namespace caucus::net::quota_table_test
