// Tests what an encoded `sync` cursor hides, and when it is accepted.
#include "auth/cursor_codec.hpp"
#include "support/bytes.hpp"
#include "support/encoding/base64.hpp"

#include <doctest/doctest.h>

namespace cursor_codec_test {

using namespace caucus;

sync_cursor cursor_at(std::uint64_t index) {
  sync_cursor cursor;
  cursor.begin_round();
  for (std::size_t slot = 0; slot < sync_cursor::slot_count; ++slot)
    cursor.note_read(slot, log_index{index});
  cursor.end_round();
  return cursor;
}

struct node {
  auth::key_ring keys{std::string(32, 'k')};
  auth::cursor_codec codec{keys, user_id{"ann"}, cluster_id{7}};
  const sync_cursor cursor = cursor_at(5);
  const std::string text = codec.to_text(cursor);

  errc parse(const std::string& given) const {
    sync_cursor found;
    const auto error = codec.parse(given, found);
    CHECK((error != errc::none || found == cursor));
    return error;
  }
};

TEST_CASE_FIXTURE(node, "a cursor does not show whether a log has grown") {
  CHECK(parse(text) == errc::none);
  CHECK(codec.to_text(cursor) != text);
  for (const auto index : {1U, 128U, 20'000U, 2'000'000U})
    CHECK(codec.to_text(cursor_at(index)).size() == text.size());
}

TEST_CASE_FIXTURE(node, "a cursor carries a disk stamp without growing") {
  codec.stamp = std::string(22, 's');
  const auto stamped = codec.to_text(cursor_at(2'000'000));
  CHECK(stamped.size() == text.size());
  sync_cursor found;
  std::string stamp;
  CHECK(codec.parse(stamped, found, &stamp) == errc::none);
  CHECK(stamp == codec.stamp);
}

TEST_CASE_FIXTURE(node, "a cursor is bound to its user and its cluster") {
  codec.cluster = cluster_id{8};
  CHECK(parse(text) == errc::cursor_expired);
  codec.user = user_id{"bob"};
  CHECK(parse(text) == errc::bad_request);
}

TEST_CASE_FIXTURE(node, "a changed cursor fails even with a right checksum") {
  const auto parse_box = [this](const std::string& box) {
    std::string checksum;
    append_big_endian(checksum, stable_hash(box + codec.user.value()), 4);
    return parse('A' + to_base64url(checksum + box));
  };
  const auto box = from_base64url(text.substr(1)).value().substr(4);
  REQUIRE(parse_box(box) == errc::none);
  for (std::size_t i = 0; i < box.size(); ++i) {
    auto changed = box;
    changed[i] ^= 1;
    CHECK(parse_box(changed) == errc::cursor_expired);
    CHECK(parse(text.substr(0, i)) == errc::bad_request);
  }
  codec.user = user_id{"bob"};
  CHECK(parse_box(box) == errc::cursor_expired);
}

TEST_CASE_FIXTURE(node, "cursors survive key rotations") {
  const node with_first_key;
  REQUIRE(keys.merge(keys.with_new_key(1, std::chrono::hours{1}).value()));
  CHECK(with_first_key.parse(codec.to_text(cursor)) == errc::none);
  REQUIRE(keys.merge(keys.with_new_key(2, std::chrono::seconds{0}).value()));
  CHECK(parse(text) == errc::none);
  CHECK(with_first_key.parse(codec.to_text(cursor)) == errc::cursor_expired);
}

} // namespace cursor_codec_test
