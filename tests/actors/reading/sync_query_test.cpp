// Tests which messages `sync` reads from the tables.
#include "actors/reading/reader_queries.hpp"
#include "model/limits.hpp"
#include "tests/fixtures/state_filler.hpp"

#include <doctest/doctest.h>

namespace sync_query_test {

using namespace caucus;

namespace {

const user_id ann{"ann"};
const user_id bob{"bob"};

struct fixture {
  conv_id conv(int n) { return conv_id{"g:" + std::to_string(n)}; }

  void talk(int n, std::uint64_t head, std::size_t bytes = 10) {
    fill.converse(conv(n), {ann, bob});
    fill.talk(conv(n), ann, head, bytes);
    memberships.push_back({conv(n), conv_kind::group, {}, 1});
  }

  sync_rows load(frame::since_list since) {
    return load_sync(disk.db->state(), {bob, memberships, std::move(since)});
  }

  caucus::test::shard_disk disk;
  caucus::test::state_filler fill{*disk.db};
  std::vector<membership_row> memberships;
};

std::uint64_t first_of(const frame::sync_row& row) {
  return row.messages.front().seq.value();
}

std::uint64_t last_of(const frame::sync_row& row) {
  return row.messages.back().seq.value();
}

} // namespace

TEST_CASE_FIXTURE(fixture,
                  "a gap is returned completely, oldest message first") {
  talk(1, 9);
  const auto got = load({{conv(1), message_seq{4}}});
  REQUIRE(got.rows.size() == 1);
  CHECK(first_of(got.rows[0]) == 5);
  CHECK(last_of(got.rows[0]) == 9);
  CHECK(got.rows[0].complete);
  CHECK(got.rows[0].summary.unread == 9);
  CHECK_FALSE(got.more);
}

TEST_CASE_FIXTURE(fixture, "a client that is ahead of the node starts again: "
                           "an older backup was restored") {
  talk(1, 9);
  const auto got = load({{conv(1), message_seq{12}}});
  REQUIRE(got.rows.size() == 1);
  CHECK(got.rows[0].summary.conv.head == message_seq{9});
  CHECK(first_of(got.rows[0]) == 1);
  CHECK(got.rows[0].complete);
}

TEST_CASE_FIXTURE(fixture,
                  "a client that knows a deleted conversation gets the "
                  "new one with its id from its beginning") {
  talk(1, 5);
  fill.put(shard_of(conv(1)), delete_conversation{conv(1), ann, true});
  // The conversation was deleted at seq 6, and is created again at seq 7.
  fill.converse(conv(1), {ann, bob});
  auto got = load({{conv(1), message_seq{3}}});
  REQUIRE(got.rows.size() == 1);
  CHECK(got.rows[0].messages.empty());
  CHECK(got.rows[0].complete);
  CHECK(load({{conv(1), message_seq{7}}}).rows.empty());
  fill.talk(conv(1), ann, 9);
  for (const std::uint64_t seen : {0, 3, 5, 7}) {
    got = load({{conv(1), message_seq{seen}}});
    REQUIRE(got.rows.size() == 1);
    CHECK(first_of(got.rows[0]) == 8);
    CHECK(last_of(got.rows[0]) == 9);
    CHECK(got.rows[0].complete);
    CHECK(got.rows[0].summary.unread == 2);
  }
  got = load({});
  CHECK(got.rows[0].complete);
  CHECK(is_former(got.rows[0].summary.conv, message_seq{5}));
  CHECK_FALSE(is_former(got.rows[0].summary.conv, message_seq{7}));
  CHECK_FALSE(is_former(got.rows[0].summary.conv, message_seq{0}));
}

TEST_CASE_FIXTURE(fixture, "a conversation without new messages has no row") {
  talk(1, 9);
  talk(2, 0);
  const auto got = load({{conv(1), message_seq{9}}, {conv(2), message_seq{0}}});
  CHECK(got.rows.empty());
  CHECK_FALSE(got.more);
}

TEST_CASE_FIXTURE(
  fixture, "an unknown conversation is returned with its newest messages") {
  const auto few = limits::sync_unknown_messages_max;
  talk(1, few);
  talk(2, few + 1);
  talk(3, 0);
  const auto got = load({});
  REQUIRE(got.rows.size() == 3);
  CHECK(got.rows[0].complete);
  CHECK(first_of(got.rows[0]) == 1);
  CHECK_FALSE(got.rows[1].complete);
  CHECK(first_of(got.rows[1]) == 2);
  CHECK(last_of(got.rows[1]) == few + 1);
  CHECK(got.rows[2].complete);
  CHECK(got.rows[2].messages.empty());
  CHECK_FALSE(got.more);
}

TEST_CASE_FIXTURE(
  fixture, "a page stops at the message limit, and the next one continues") {
  talk(1, 400);
  talk(2, 400);
  talk(3, 3);
  frame::since_list since{{conv(1), message_seq{0}},
                          {conv(2), message_seq{0}},
                          {conv(3), message_seq{0}}};
  auto got = load(since);
  REQUIRE(got.rows.size() == 2);
  CHECK(got.rows[0].complete);
  CHECK(got.rows[1].messages.size() == limits::sync_messages_max - 400);
  CHECK_FALSE(got.rows[1].complete);
  CHECK(got.more);
  for (std::size_t i = 0; i < got.rows.size(); ++i)
    since[i].second = got.rows[i].messages.back().seq;
  got = load(since);
  REQUIRE(got.rows.size() == 2);
  CHECK(first_of(got.rows[0]) == limits::sync_messages_max - 400 + 1);
  CHECK(got.rows[0].complete);
  CHECK(got.rows[1].complete);
  CHECK_FALSE(got.more);
}

TEST_CASE_FIXTURE(fixture, "a page stops at the byte limit") {
  const std::size_t bytes = 10'000;
  talk(1, 100, bytes);
  const auto got = load({{conv(1), message_seq{0}}});
  REQUIRE(got.rows.size() == 1);
  CHECK(got.rows[0].messages.size() <= limits::sync_bytes_max / bytes);
  CHECK(got.rows[0].messages.size() > 40);
  CHECK_FALSE(got.rows[0].complete);
  CHECK(got.more);
}

TEST_CASE_FIXTURE(fixture, "rows that do not fit are in the next page") {
  talk(1, limits::sync_messages_max);
  talk(2, 5);
  const auto got = load({{conv(1), message_seq{0}}});
  REQUIRE(got.rows.size() == 1);
  CHECK(got.rows[0].complete);
  CHECK(got.more);
}

TEST_CASE_FIXTURE(fixture,
                  "a full page without further messages is the last one") {
  talk(1, limits::sync_messages_max);
  talk(2, 5);
  const auto got = load({{conv(1), message_seq{0}}, {conv(2), message_seq{5}}});
  CHECK(got.rows.size() == 1);
  CHECK_FALSE(got.more);
}

TEST_CASE_FIXTURE(fixture, "reading in pages returns every message once") {
  for (int n = 1; n <= 7; ++n)
    talk(n, std::uint64_t(n * 90), n == 5 ? 3000 : 10);
  std::map<conv_id, std::uint64_t> at;
  for (int n = 1; n <= 7; ++n)
    at[conv(n)] = 0;
  bool more = true;
  for (int page = 0; more && page < 50; ++page) {
    frame::since_list since;
    for (const auto& [id, seq] : at)
      since.emplace_back(id, message_seq{seq});
    const auto got = load(since);
    for (const auto& row : got.rows)
      for (const auto& message : row.messages)
        CHECK(message.seq.value() == ++at[row.summary.conv.conv]);
    more = got.more;
  }
  CHECK_FALSE(more);
  for (int n = 1; n <= 7; ++n)
    CHECK(at[conv(n)] == std::uint64_t(n * 90));
}

} // namespace sync_query_test
