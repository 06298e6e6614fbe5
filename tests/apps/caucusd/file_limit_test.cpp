// Tests how a node budgets its file descriptors.
#include "apps/caucusd/file_limit.hpp"
#include "apps/caucusd/resources/sizing.hpp"
#include "model/limits.hpp"

#include <doctest/doctest.h>
#include <sys/resource.h>

#include <limits>

namespace file_limit_test {

using namespace caucus;
using namespace caucus::node;

file_shares shares_of(std::size_t files, std::uint64_t memory_gib = 8) {
  return choose_sizing({}, {2, memory_gib << 30, files}).files;
}

TEST_CASE("sockets get all file descriptors except the reserve, and the store "
          "gets half of the reserve") {
  const auto got = shares_of(4000);
  CHECK(got.connections == 4000 - limits::files_reserve);
  CHECK(got.store == limits::files_reserve / 2);
  CHECK(shares_of(8000).connections == 7000);
  CHECK(shares_of(20'000).connections == 20'000 - 4 * limits::files_reserve);
}

TEST_CASE("with few file descriptors, the reserve is a quarter of them") {
  const auto got = shares_of(700);
  CHECK(got.connections == 525);
  CHECK(got.store == 87);
}

TEST_CASE("with many file descriptors, both budgets are capped") {
  const auto got = shares_of(std::numeric_limits<std::size_t>::max());
  CHECK(got.connections == limits::connections_max);
  CHECK(got.store == 16'384);
  CHECK(shares_of(1'000'000, 1).connections == 32'768);
  CHECK(shares_of(1'000'000, 1).store == limits::store_files_max);
}

TEST_CASE("both budgets together never exceed the file descriptor limit") {
  for (std::size_t files = 0; files < 5000; files += 7) {
    const auto got = shares_of(files);
    CHECK(got.connections + 2 * got.store <= files);
  }
}

TEST_CASE("the soft limit is raised to the hard limit") {
  rlimit before{};
  REQUIRE(::getrlimit(RLIMIT_NOFILE, &before) == 0);
  auto less = before;
  less.rlim_cur = 300;
  REQUIRE(::setrlimit(RLIMIT_NOFILE, &less) == 0);
  const auto got = raise_file_limit();
  rlimit after{};
  REQUIRE(::getrlimit(RLIMIT_NOFILE, &after) == 0);
  CHECK(after.rlim_cur == before.rlim_max);
  CHECK(got == after.rlim_cur);
  ::setrlimit(RLIMIT_NOFILE, &before);
}

} // namespace file_limit_test
