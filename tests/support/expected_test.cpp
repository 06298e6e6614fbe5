// Tests the result type.
#include "support/expected.hpp"

#include <doctest/doctest.h>

#include <memory>

namespace caucus::expected_test {

TEST_CASE("a result distinguishes a string value from an error message") {
  expected<std::string> result = std::string{"value"};
  CHECK(*result == "value");
  CHECK(result.error_or("none") == "none");
  CHECK_THROWS((void)result.error());
  result = unexpected{"disk full"};
  CHECK(result.error() == "disk full");
  CHECK_THROWS_WITH(result.value(), "disk full");
}

TEST_CASE("an empty error message is still an error") {
  CHECK_FALSE(expected<int>{unexpected{""}}.has_value());
}

TEST_CASE("a result can hold a move-only value and a custom error") {
  using result = expected<std::unique_ptr<int>, int>;
  CHECK(*result{std::make_unique<int>(7)}.value() == 7);
  CHECK(result{unexpected{3}}.error() == 3);
  CHECK_FALSE(result{unexpected{3}}.value_or(nullptr));
}

} // namespace caucus::expected_test
