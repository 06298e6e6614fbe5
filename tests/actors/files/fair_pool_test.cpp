// Tests that callers get a fair share of the file worker pool.
#include "actors/files/fair_pool.hpp"

#include <doctest/doctest.h>

namespace caucus::fair_pool_test {

TEST_CASE("a caller with many file jobs neither delays nor displaces another") {
  fair_pool pool{1, 3};
  std::string started;
  std::string rejected;
  for (const auto* caller : {"a", "a", "a", "a", "b"})
    pool.add(caller, [&, caller](std::optional<std::size_t> slot) {
      (slot ? started : rejected) += caller;
    });
  CHECK(started == "a");
  CHECK(rejected == "a");
  for (int i = 0; i < 4; ++i)
    pool.release(0);
  CHECK(started == "aaba");
}

} // namespace caucus::fair_pool_test
