// Tests apps/caucus/load/process_usage.hpp.
#include "apps/caucus/load/process_usage.hpp"

#include <doctest/doctest.h>

#include <stdexcept>
#include <unistd.h>

namespace process_usage_test {

using namespace caucus::cli;

TEST_CASE("the current process has memory, and its CPU time never falls") {
  const auto before = own_usage();
  CHECK(before.rss_bytes > 0);
  CHECK(own_usage().cpu_seconds >= before.cpu_seconds);
}

TEST_CASE("the usage of several processes is summed up") {
  CHECK(usage_of({}).rss_bytes == 0);
  const auto once = own_usage().rss_bytes;
  CHECK(usage_of({::getpid(), ::getpid()}).rss_bytes > once + once / 2);
}

TEST_CASE("a process that does not exist has no usage") {
  CHECK_THROWS_AS((void)usage_of({0}), std::runtime_error);
  CHECK_THROWS_AS((void)usage_of({::getpid(), -5}), std::runtime_error);
}

} // namespace process_usage_test
