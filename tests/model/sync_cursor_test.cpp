// Tests how a `sync` cursor advances, and which cursor strings are rejected.
#include "model/conversations/sync_cursor.hpp"
#include "tests/fixtures/plain_cursor.hpp"

#include <doctest/doctest.h>

#include <cstdint>

namespace sync_cursor_test {

using namespace caucus;

const user_id ann{"ann"};
constexpr cluster_id own_cluster{7};

sync_cursor cursor_at(std::uint64_t index) {
  sync_cursor cursor;
  cursor.begin_round();
  for (std::size_t slot = 0; slot < sync_cursor::slot_count; ++slot)
    cursor.note_read(slot, log_index{index});
  cursor.end_round();
  return cursor;
}

TEST_CASE("a cursor moves to the oldest read of a round, when that ends") {
  auto first_page = cursor_at(5);
  first_page.begin_round();
  first_page.note_read(0, log_index{8});
  first_page.hold(1);
  sync_cursor cursor;
  REQUIRE(cursor.parse(test::make_plain_cursor(first_page, ann, own_cluster),
                       ann, own_cluster)
          == errc::none);
  cursor.note_read(0, log_index{9});
  cursor.note_read(1, log_index{9});
  auto expected = cursor_at(5).positions();
  CHECK(cursor.positions() == expected);
  cursor.end_round();
  expected[0] = log_index{8};
  CHECK(cursor.positions() == expected);
}

TEST_CASE("a cursor does not move if the round's first page is missing") {
  auto cursor = cursor_at(5);
  cursor.note_read(0, log_index{9});
  cursor.end_round();
  CHECK(cursor == cursor_at(5));
}

TEST_CASE(
  "a cursor is bound to one user and one cluster, and corruption is detected") {
  const auto text
    = test::make_plain_cursor(cursor_at(200'000'000), ann, own_cluster);
  CHECK(text.size() < 400);
  sync_cursor cursor;
  CHECK(cursor.parse(text, ann, cluster_id{8}) == errc::cursor_expired);
  CHECK(cursor.parse(text, user_id{"bob"}, own_cluster) == errc::bad_request);
  for (std::size_t i = 0; i < text.size(); ++i) {
    auto changed = text;
    changed[i] = text[i] == 'A' ? 'B' : 'A';
    CHECK(cursor.parse(changed, ann, own_cluster) == errc::bad_request);
    CHECK(cursor.parse(text.substr(0, i), ann, own_cluster)
          == errc::bad_request);
  }
}

} // namespace sync_cursor_test
