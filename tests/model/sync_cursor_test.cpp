// Tests how a `sync` cursor advances.
#include "model/conversations/sync_cursor.hpp"

#include <doctest/doctest.h>

#include <cstdint>

namespace sync_cursor_test {

using namespace caucus;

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
  REQUIRE(cursor.decode(first_page.encode()));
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

} // namespace sync_cursor_test
