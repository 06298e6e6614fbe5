// Tests the cache of long block lists.
#include "model/limits/preferences.hpp"
#include "storage/rocks/rocks_handles.hpp"
#include "tests/storage/store_fixture.hpp"

#include <doctest/doctest.h>

#include <random>

namespace block_lists_test {

using namespace caucus;

TEST_CASE("long block lists are read again only after they have changed") {
  const user_id ann{"ann"};
  const auto db = test::open_in_memory();
  auto& store = db->state();
  test::applier apply{*db};
  apply(ann, create_user{ann, "Ann", "hash", 5});
  for (std::size_t i = 0; i < limits::cached_blocks_min; ++i)
    apply(ann, set_block{ann, user_id{"old" + std::to_string(i)}, true});
  std::minstd_rand random{std::random_device{}()};
  for (std::uint64_t version = 1; version < 200; ++version) {
    const user_id other{"new" + std::to_string(random() % 5)};
    const bool is_on = random() % 2 == 0;
    if (random() % 2 == 0)
      apply(ann, set_block{ann, other, is_on});
    else
      apply(ann, note_block{other, ann, is_on, version});
    const auto lists = store.block_lists_of(ann);
    REQUIRE(lists->blocked == store.blocks_of(ann, {}, limits::blocks_max));
    REQUIRE(lists->blockers == store.blockers_of(ann, limits::blocks_max));

    const conv_id conv{"g:" + std::to_string(version)};
    apply(ann, put_membership{ann, {.conv = conv}});
    const auto rows = db->handles().counts.rows_read.load();
    REQUIRE(store.block_lists_of(ann)->blocked == lists->blocked);
    REQUIRE(db->handles().counts.rows_read == rows);
  }
}

} // namespace block_lists_test
