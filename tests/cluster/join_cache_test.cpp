// Tests which responses to join requests are cached.
#include "cluster/join_cache.hpp"

#include <doctest/doctest.h>

namespace join_cache_test {

using namespace caucus;
using caucus::cluster::join_cache;

TEST_CASE(
  "an attempt that was admitted is recognised, whatever number it asks for") {
  join_cache memory;
  CHECK_FALSE(memory.find(11, {}));
  memory.keep(11, {}, {.fresh = true, .content = admission_result{node_id{3}}});
  for (const auto wanted : {std::optional<node_id>{}, std::optional{node_id{3}},
                            std::optional{node_id{4}}}) {
    const auto found = memory.find(11, wanted);
    REQUIRE(found);
    CHECK(found->error == errc::none);
    CHECK(found->as<admission_result>()->node == node_id{3});
    CHECK_FALSE(found->fresh);
  }
  CHECK_FALSE(memory.find(12, node_id{3}));
}

TEST_CASE("a refusal is remembered for the requested number") {
  join_cache memory;
  memory.keep(11, node_id{3}, {.error = errc::node_taken});
  REQUIRE(memory.find(11, node_id{3}));
  CHECK(memory.find(11, node_id{3})->error == errc::node_taken);
  CHECK_FALSE(memory.find(11, {}));
  memory.keep(11, {}, {.fresh = true, .content = admission_result{node_id{4}}});
  CHECK(memory.find(11, node_id{3})->as<admission_result>()->node
        == node_id{4});
}

TEST_CASE("temporary refusals are not remembered") {
  join_cache memory;
  for (const auto why : {errc::unavailable, errc::timeout, errc::bad_request}) {
    memory.keep(11, node_id{3}, {.error = why});
    CHECK_FALSE(memory.find(11, node_id{3}));
  }
  // The join attempt id 0 means "no id", so the result is not cached.
  memory.keep(0, node_id{3},
              {.fresh = true, .content = admission_result{node_id{3}}});
  CHECK_FALSE(memory.find(0, node_id{3}));
}

TEST_CASE("any number of refusals uses limited memory") {
  join_cache memory;
  memory.keep(1, {}, {.fresh = true, .content = admission_result{node_id{1}}});
  for (std::uint64_t i = 2; i < 10 * limits::node_count_max; ++i)
    memory.keep(i, node_id{1}, {.error = errc::node_taken});
  std::size_t kept = 0;
  for (std::uint64_t i = 2; i < 10 * limits::node_count_max; ++i)
    kept += memory.find(i, node_id{1}) ? 1 : 0;
  CHECK(kept > 0);
  CHECK(kept <= limits::node_count_max);
  CHECK(memory.find(1, {})); // a node that has joined is remembered
}

} // namespace join_cache_test
