// Tests the token bucket that limits rates.
#include "model/quotas/rate_bucket.hpp"

#include <doctest/doctest.h>

namespace rate_bucket_test {

using namespace caucus;
using namespace std::chrono_literals;

namespace {

int taken(rate_bucket& bucket, const rate& limit, rate_bucket::time now) {
  int count = 0;
  while (count < 100'000 && bucket.take(limit, now) == 0)
    ++count;
  return count;
}

} // namespace

TEST_CASE("a bucket starts full and refills over time") {
  constexpr auto limit = rate::per_minute(30);
  rate_bucket bucket;
  CHECK(taken(bucket, limit, 1h) == 30);
  CHECK(bucket.take(limit, 1h) == 2000);
  CHECK(bucket.take(limit, 1h + 1999ms) == 1);
  CHECK(bucket.take(limit, 1h + 2s) == 0);
  CHECK_FALSE(bucket.is_full(1h + 61s));
  CHECK(bucket.is_full(1h + 62s));
  CHECK(taken(bucket, limit, 24h) == 30);
}

TEST_CASE("a rate per second allows a burst") {
  rate_bucket bucket;
  CHECK(taken(bucket, rate::per_second(100), 1h)
        == static_cast<int>(100 * limits::burst_seconds));
}

TEST_CASE("without a limit, everything is allowed") {
  rate_bucket bucket;
  CHECK(taken(bucket, rate::per_second(0), 1h) == 100'000);
  CHECK(bucket.is_full(1h));
}

TEST_CASE("a bucket holds at least one token") {
  rate_bucket bucket;
  CHECK(taken(bucket, rate::per_minute(1), 1h) == 1);
  CHECK(taken(bucket, rate::per_minute(1), 1h + 60s) == 1);
}

TEST_CASE(
  "a large request succeeds if the bucket is not empty, and overdraws it") {
  constexpr auto limit = rate::per_second(100); // a burst of 200
  rate_bucket bucket;
  CHECK(bucket.take(limit, 1h, 150) == 0);
  CHECK(taken(bucket, limit, 1h) == 50);
  CHECK(bucket.take(limit, 2h, 500) == 0);
  CHECK(bucket.take(limit, 2h) == 3010); // the bucket is overdrawn by 300
  CHECK(bucket.take(limit, 2h + 3010ms, 500) == 0);
}

TEST_CASE("work that is already done is always charged") {
  constexpr auto limit = rate::per_second(100);
  rate_bucket bucket;
  bucket.owe(limit, 1h, 199);
  CHECK(taken(bucket, limit, 1h) == 1);
  bucket.owe(limit, 1h, 100);
  CHECK(bucket.take(limit, 1h) == 1010);
  rate_bucket free;
  free.owe(rate::per_second(0), 1h, 1000);
  CHECK(free.take(rate::per_second(0), 1h) == 0);
}

} // namespace rate_bucket_test
