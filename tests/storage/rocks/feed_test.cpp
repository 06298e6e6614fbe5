// Tests how the event feed is stored.
#include "model/snowflake.hpp"
#include "storage/rocks/state_store.hpp"
#include "tests/storage/store_fixture.hpp"

#include <doctest/doctest.h>

#include <string>

namespace storage_feed_test {

using namespace caucus;
using namespace caucus::storage;

namespace {

const user_id ann{"ann"};
const user_id bob{"bob"};
const conv_id group{"g:1"};

message_id id_at(unix_ms ms) {
  return snowflake::make(snowflake::epoch_ms + ms, node_id{1}, 0);
}

struct feed_fixture {
  feed_fixture() {
    apply(group,
          create_conversation{group, conv_kind::group, ann, "", {ann, bob}, 7});
  }

  append_message said(const std::string& cid) {
    return {group, ann, cid, "{}", {}, id_at(1000)};
  }

  /// Returns the feed events from `from` on, each as its numeric kind and its
  /// seq.
  std::string rows(feed_position from = 0, std::size_t limit = 100) {
    std::string text;
    for (const auto& row : store.feed(home, from, limit))
      text += std::to_string(static_cast<int>(row.kind)) + ":"
              + std::to_string(row.seq.value()) + " ";
    return text;
  }

  std::unique_ptr<database> db = test::open_in_memory();
  state_store& store = db->state();
  test::applier apply{*db};
  const shard_id home = shard_of(group);
};

} // namespace

TEST_CASE_FIXTURE(feed_fixture, "each entry of a conversation has an event") {
  apply(group, said("a"));
  apply(group, said("a")); // a retry
  apply(group,
        edit_message{group, ann, message_seq{1}, "{\"a\":1}", id_at(2000)});
  // Rejected, because Bob is not the author.
  apply(group,
        edit_message{group, bob, message_seq{1}, "{\"a\":2}", id_at(2000)});
  apply(group, advance_mark{group, bob, message_seq{1}, message_seq{1}});
  CHECK(rows() == "1:0 0:1 0:2 ");
  const auto all = store.feed(home, 0, 100);
  REQUIRE(all.size() == 3);
  CHECK(all[0].name == "g:1");
  CHECK(all[0].at_ms == 7);
  CHECK(all[1].name == "g:1");
  CHECK(all[1].at_ms == snowflake::epoch_ms + 1000);
  CHECK(all[1].position == position_of(log_index{2}, 0));
  CHECK(all[2].position == position_of(log_index{4}, 0));
}

TEST_CASE_FIXTURE(feed_fixture, "a new user has an event") {
  apply(bob, create_user{bob, "Bob", "", 8});
  apply(bob, create_user{bob, "Bob", "", 9}); // the user already exists
  const auto all = store.feed(shard_of(bob), 0, 100);
  const auto count = shard_of(bob) == home ? 2U : 1U;
  REQUIRE(all.size() == count);
  CHECK(
    all.back()
    == feed_row{all.back().position, feed_kind::user_changed, "bob", {}, 8});
}

TEST_CASE_FIXTURE(
  feed_fixture,
  "registrations on a node with a wrong clock expire no feed event") {
  apply(group, said("a"));
  const auto before = store.log_seconds(home);
  for (int i = 0, made = 0; made < 3; ++i) {
    const user_id user{"u" + std::to_string(i)};
    if (shard_of(user) != home)
      continue;
    ++made;
    apply(user, create_user{user, "", "", 4'000'000'000'000});
    apply(group, said(user.value()));
  }
  CHECK(store.log_seconds(home) == before);
}

TEST_CASE_FIXTURE(feed_fixture, "a changed user has an event") {
  const shard_id theirs = shard_of(bob);
  const auto count = [&] { return store.feed(theirs, 0, 100).size(); };
  const auto before = count();
  apply(bob, put_user{.user = bob, .name = "Bob", .now_ms = 8});
  CHECK(count() == before + 1);
  // An update that changes nothing adds no feed event.
  apply(bob, put_user{.user = bob, .name = "Bob", .now_ms = 9});
  CHECK(count() == before + 1);
  apply(bob, put_user{.user = bob, .name = "Bobby", .now_ms = 10});
  CHECK(count() == before + 2);
  CHECK(store.feed(theirs, 0, 100).back().at_ms == 10);
}

TEST_CASE_FIXTURE(feed_fixture, "a deleted conversation has an event") {
  apply(group, said("a"));
  apply(group, delete_conversation{group, ann, true, 9});
  CHECK(rows() == "1:0 0:1 2:0 ");
  CHECK(store.feed(home, 0, 100).back().at_ms == 9);
}

TEST_CASE_FIXTURE(feed_fixture,
                  "commands of one log entry have positions of their own") {
  apply(home, {said("a"), said("b"), said("c")});
  CHECK(rows() == "1:0 0:1 0:2 0:3 ");
  const log_index second{2};
  CHECK(rows(position_of(second, 1)) == "0:2 0:3 ");
  CHECK(rows(position_of(second, 0), 2) == "0:1 0:2 ");
  CHECK(rows(position_of(second, 3)).empty());
  CHECK(rows(0, 0).empty());
}

TEST_CASE_FIXTURE(feed_fixture, "each imported message has an event") {
  import_messages past{group, {}, true};
  for (unix_ms i = 0; i < 3; ++i)
    past.messages.push_back({.id = id_at(5000 + i),
                             .from = user_id{"gone"},
                             // The last message reuses an idempotency key.
                             .cid = std::to_string(i % 2),
                             .body = "{}",
                             .ts = 1'500'000'000'000});
  apply(home, {past, said("a")});
  CHECK(rows() == "1:0 0:1 0:2 0:3 ");
  const auto all = store.feed(home, 0, 100);
  const log_index second{2};
  CHECK(all[1].position == position_of(second, 0));
  CHECK(all[2].position == position_of(second, 0, 1));
  CHECK(all[3].position == position_of(second, 1));
  // The event has the time of the import, so a reader that starts at that time
  // finds it.
  CHECK(all[1].at_ms == snowflake::epoch_ms + 5000);
}

TEST_CASE_FIXTURE(feed_fixture, "old events can be deleted") {
  apply(home, {said("a"), said("b"), said("c")});
  const auto second = position_of(log_index{2}, 1);
  CHECK(apply(home, {trim_feed{second}}).at(0).fresh);
  CHECK(rows() == "0:2 0:3 ");
  CHECK(store.bounds_of_feed(home) == feed_bounds{second, false});
  // Trimming to an earlier position changes nothing, and trimming never deletes
  // future events.
  CHECK_FALSE(apply(home, {trim_feed{5}}).at(0).fresh);
  CHECK(apply(home, {trim_feed{feed_end}, said("d")}).at(0).fresh);
  CHECK(rows() == "0:4 ");
  CHECK(store.bounds_of_feed(home).begin == position_of(log_index{5}, 0));
}

TEST_CASE_FIXTURE(feed_fixture,
                  "a feed that is off has no rows, and a gap afterwards") {
  CHECK(apply(home, {said("a"), stop_feed{}, said("b")}).at(1).fresh);
  CHECK(rows().empty());
  CHECK(store.bounds_of_feed(home).off);
  CHECK_FALSE(apply(home, {stop_feed{}}).at(0).fresh);
  apply(group, said("c"));
  CHECK(apply(home, {trim_feed{}}).at(0).fresh);
  apply(group, said("d"));
  CHECK(rows() == "0:4 ");
  // The feed now begins after the gap, so that an older cursor cannot silently
  // skip it.
  CHECK(store.bounds_of_feed(home)
        == feed_bounds{position_of(log_index{5}, 0), false});
}

} // namespace storage_feed_test
