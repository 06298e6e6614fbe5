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

TEST_CASE("a result without a value is true on success") {
  const expected<void> result;
  CHECK(result);
  CHECK_NOTHROW(result.value());
  CHECK(result.error_or("none") == "none");
  CHECK_THROWS((void)result.error());
}

TEST_CASE("a result without a value is false after any error") {
  expected<void> result = unexpected{"disk full"};
  CHECK_FALSE(result);
  CHECK(result.error() == "disk full");
  CHECK(result.error_or("none") == "disk full");
  CHECK_THROWS_WITH(result.value(), "disk full");
  result = unexpected{""};
  CHECK_FALSE(result);
  result = {};
  CHECK(result);
}

TEST_CASE("a result without a value can hold a custom error") {
  const expected<void, int> result = unexpected{0};
  CHECK_FALSE(result.has_value());
  CHECK(result.error() == 0);
  CHECK_THROWS(result.value());
}

} // namespace caucus::expected_test
