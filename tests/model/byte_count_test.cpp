// Tests the count of the bytes that a user has written.
#include "model/quotas/byte_count.hpp"

#include <doctest/doctest.h>

namespace byte_count_test {

using namespace caucus;
using namespace std::chrono_literals;

TEST_CASE("bytes are reported in batches, each exactly once") {
  byte_count written;
  CHECK(written.add(600, 1000) == 0);
  CHECK(written.add(399, 1000) == 0);
  CHECK(written.add(1, 1000) == 1000);
  CHECK(written.add(5000, 1000) == 5000);
  CHECK(written.add(1, 1000) == 0);
}

TEST_CASE("a user over the daily limit waits until the next day") {
  byte_count written;
  CHECK(written.wait_ms(1h) == 0);
  written.close(3h);
  CHECK(written.wait_ms(1h) == 2 * 60 * 60 * 1000);
  CHECK(written.wait_ms(3h - 1ns) == 1);
  CHECK(written.wait_ms(3h) == 0);
}

TEST_CASE("only small counts are forgotten") {
  byte_count written;
  written.add(limits::bytes_forgotten_max, 1 << 30);
  CHECK(written.may_forget(1h));
  written.add(1, 1 << 30);
  CHECK_FALSE(written.may_forget(1h));
  byte_count closed;
  closed.close(2h);
  CHECK_FALSE(closed.may_forget(1h));
  CHECK(closed.may_forget(2h));
}

} // namespace byte_count_test
