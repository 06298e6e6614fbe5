// Tests the limits on the email that users can request.
#include "actors/services/mail_quota.hpp"

#include <doctest/doctest.h>

namespace mail_quota_test {

using namespace caucus;

constexpr auto window = in_ms(limits::mail_quota_window);

TEST_CASE("each key has its own quota, which returns after the window") {
  mail_quota quota;
  CHECK(quota.take("a", 2, 0) == 0);
  CHECK(quota.take("a", 2, 10) == 0);
  CHECK(quota.take("a", 2, 20) == window - 20);
  CHECK(quota.take("b", 2, 20) == 0);
  CHECK(quota.take("a", 2, window) == 0);
}

TEST_CASE("a full table rejects new keys instead of forgetting old ones") {
  mail_quota quota;
  for (std::size_t i = 0; i < limits::mail_quota_keys_max; ++i)
    REQUIRE(quota.take(std::to_string(i), 1, 0) == 0);
  CHECK(quota.take("new", 1, 1) > 0);
  CHECK(quota.take("0", 1, 1) > 0);
  CHECK(quota.take("new", 1, window) == 0);
}

} // namespace mail_quota_test
