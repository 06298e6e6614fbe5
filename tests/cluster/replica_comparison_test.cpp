// Tests which replicas are blamed for unequal hashes.
#include "cluster/replica_comparison.hpp"

#include <doctest/doctest.h>

namespace replica_comparison_test {

TEST_CASE("only a majority of equal hashes outvotes a replica") {
  using enum caucus::cluster::replica_verdict;
  const auto compare = [](std::vector<std::uint64_t> hashes) {
    return caucus::cluster::compare_hashes(hashes);
  };
  CHECK(compare({1, 1, 1}) == std::vector{agrees, agrees, agrees});
  CHECK(compare({2, 1, 1}) == std::vector{outvoted, agrees, agrees});
  CHECK(compare({1, 2, 3}) == std::vector{disputed, disputed, disputed});
  CHECK(compare({1, 2}) == std::vector{disputed, disputed});
}

} // namespace replica_comparison_test
