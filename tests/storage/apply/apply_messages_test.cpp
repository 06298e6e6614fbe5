// Tests the Raft commands for messages and receipts.
#include "model/limits.hpp"
#include "model/snowflake.hpp"
#include "storage/apply/state_machine.hpp"
#include "tests/fixtures/map_rows.hpp"
#include "tests/fixtures/results.hpp"

#include <doctest/doctest.h>

#include <chrono>
#include <string>

namespace apply_messages_test {

using namespace caucus;
using namespace caucus::storage;

namespace {

const user_id ann{"ann"};
const user_id bob{"bob"};
const conv_id group{"g:1"};
constexpr unix_ms start = snowflake::epoch_ms + 1'000'000;
constexpr unix_ms age_max
  = std::chrono::milliseconds{limits::dedupe_age_max}.count();

message_id at(unix_ms when) {
  return snowflake::make(when, node_id{1}, 0);
}

append_message said(const user_id& from, std::string cid, std::string body,
                    unix_ms when = start) {
  return {group, from, std::move(cid), std::move(body), {}, at(when)};
}

mark_pair marks_in(const apply_result& result) {
  const auto member = test::changes_in(result).members.at(0);
  return {member.delivered, member.read};
}

struct chat : test::machine_fixture {
  chat() : machine_fixture(shard_of(group)) {
    run(create_conversation{group, conv_kind::group, ann, "", {ann, bob}, 7});
  }

  member_row marks(const user_id& user) {
    return row<member_row>(keys.member(group, user.value())).value();
  }
  conversation_row conv() {
    return row<conversation_row>(keys.conversation(group)).value();
  }
};

} // namespace

TEST_CASE_FIXTURE(chat,
                  "messages get the seqs 1, 2, 3 and are stored unchanged") {
  auto first = said(ann, "c1", R"({"text":"hi"})");
  first.mentions = {bob};
  const auto written = test::content_of<entry_result>(apply(first)).entry;
  CHECK(written.seq == message_seq{1});
  CHECK(test::position_in(apply(said(bob, "c1", "{}"))).seq == message_seq{2});
  end_batch();
  CHECK(test::position_in(run(said(ann, "c2", "{}"))).seq == message_seq{3});
  CHECK(conv().head == message_seq{3});
  auto kept = row<conv_entry>(keys.message(group, message_seq{1}));
  REQUIRE(kept);
  CHECK(kept->from == ann);
  CHECK(get<message_entry>(kept->content)
        == message_entry{"c1", first.body, first.mentions});
  kept->seq = written.seq; // on disk, the seq is part of the key
  CHECK(kept == written);
  CHECK(kept->id == first.id);
}

TEST_CASE_FIXTURE(chat,
                  "a retry with the same cid and body gets the first answer") {
  auto first = run(said(ann, "c1", "{}"));
  run(said(bob, "x", "{}"));
  auto again = said(ann, "c1", "{}", start + 5000);
  CHECK(apply(again) == apply_result{.content = test::position_in(first)});
  end_batch();
  CHECK(conv().head == message_seq{2});
}

TEST_CASE_FIXTURE(chat, "a duplicate in the same batch is detected, too") {
  CHECK(apply(said(ann, "c1", "{}")).fresh);
  auto again = apply(said(ann, "c1", "{}"));
  CHECK_FALSE(again.fresh);
  CHECK(test::position_in(again).seq == message_seq{1});
  end_batch();
  CHECK(conv().head == message_seq{1});
}

TEST_CASE_FIXTURE(chat, "the same cid with another body is a conflict") {
  run(said(ann, "c1", R"({"a":1})"));
  CHECK(run(said(ann, "c1", R"({"a":2})"))
        == rejected(errc::conflict,
                    "this `cid` was already used for a different request"));
  auto mentions = said(ann, "c1", R"({"a":1})");
  mentions.mentions = {bob};
  CHECK(run(mentions).error == errc::conflict);
  CHECK(conv().head == message_seq{1});
}

TEST_CASE_FIXTURE(chat, "no retry brings a deleted message back") {
  cluster_version = version_1_2;
  auto first = test::position_in(run(said(ann, "c1", R"({"a":1})")));
  run(delete_message{group, ann, first.seq, first.id});
  first.superseded = true;
  CHECK(run(said(ann, "c1", R"({"a":1})")) == apply_result{.content = first});
  CHECK(run(said(ann, "c1", R"({"a":2})")).error == errc::conflict);
}

TEST_CASE_FIXTURE(chat, "no retry confirms a guess of removed text") {
  for (const auto version : {version_1_2, version_1_3})
    for (const bool is_edit : {false, true}) {
      cluster_version = version;
      const auto cid = std::to_string(index);
      auto first = test::position_in(run(said(ann, cid, R"({"a":1})")));
      if (is_edit)
        run(edit_message{group, ann, first.seq, "{}", first.id});
      else
        run(delete_message{group, ann, first.seq, first.id});
      cluster_version = version_1_3;
      first.superseded = true;
      for (const auto* guess : {R"({"a":1})", R"({"a":2})", R"({"a":3})"})
        CHECK(run(said(ann, cid, guess)) == apply_result{.content = first});
    }
}

TEST_CASE_FIXTURE(chat, "each sender has its own cids") {
  CHECK(run(said(ann, "c1", "1")).fresh);
  CHECK(run(said(bob, "c1", "2")).fresh);
  CHECK(conv().head == message_seq{2});
}

/// Advances the shard's clock by `how_long`. One Raft log entry advances it by
/// at most a minute, so Bob sends one message per minute.
void pass(chat& where, unix_ms from, unix_ms how_long) {
  constexpr auto step = in_ms(limits::log_step_max);
  for (unix_ms t = step; t <= how_long; t += step)
    where.run(said(bob, std::to_string(from + t), "{}", from + t));
}

TEST_CASE_FIXTURE(chat, "a cid can be reused after its retention time") {
  run(said(ann, "c1", "1"));
  pass(*this, start, age_max);
  CHECK(run(said(ann, "c1", "2", start + age_max)).error == errc::conflict);
  auto fresh = run(said(ann, "c1", "2", start + age_max + 1000));
  CHECK(fresh.fresh);
  // The idempotency key now belongs to the new message.
  CHECK(run(said(ann, "c1", "1", start + age_max + 2000)).error
        == errc::conflict);
}

TEST_CASE_FIXTURE(
  chat, "a deletion keeps the hash of a later message with the same cid") {
  const auto old = test::position_in(run(said(ann, "of a send", "1")));
  REQUIRE(
    run(edit_message{group, ann, old.seq, "2", at(start + 1), "of an edit"})
      .fresh);
  pass(*this, start, age_max);
  const auto later = start + age_max + 2000;
  for (const auto* cid : {"of a send", "of an edit"})
    REQUIRE(run(said(ann, cid, "3", later)).fresh);
  REQUIRE(run(delete_message{group, ann, old.seq, at(later + 1)}).fresh);
  for (const auto* cid : {"of a send", "of an edit"})
    CHECK(run(said(ann, cid, "4", later + 2)).error == errc::conflict);
}

TEST_CASE_FIXTURE(chat, "an id from a slower clock does not expire cids") {
  run(said(ann, "c1", "1", start + 5000));
  CHECK_FALSE(run(said(ann, "c1", "1", start)).fresh);
}

TEST_CASE_FIXTURE(chat,
                  "a leader whose clock is days ahead does not expire cids") {
  constexpr unix_ms days = 8 * 24 * 3600 * 1000LL;
  const auto first = run(said(ann, "c1", "1"));
  // Simulate nodes with a wrong and a correct clock that propose in turn.
  for (int i = 0; i < 100; ++i) {
    CHECK(
      test::position_in(run(said(ann, "c1", "1", start + days + i * 1000))).seq
      == test::position_in(first).seq);
    run(said(bob, "a" + std::to_string(i), "{}", start + days + i * 1000));
    CHECK(test::position_in(run(said(ann, "c1", "1", start + i * 1000))).seq
          == test::position_in(first).seq);
    run(said(bob, "b" + std::to_string(i), "{}", start + i * 1000));
  }
  // An idempotency key that was stored with the wrong time is deduplicated too.
  run(said(ann, "c2", "2", start + days));
  CHECK_FALSE(run(said(ann, "c2", "2", start)).fresh);
}

TEST_CASE_FIXTURE(chat,
                  "small clock differences do not advance the log's clock") {
  constexpr unix_ms hour = 3'600'000;
  for (unix_ms t = 0; t < hour; t += 1000) // every other message is 30 s ahead
    run(said(bob, std::to_string(t), "{}", start + t + t / 1000 % 2 * 30'000));
  const auto clock = row<log_clock>(keys.log_clock());
  REQUIRE(clock);
  CHECK(clock->seconds >= 3600);
  CHECK(clock->seconds <= 3600 + 2 * 60);
}

TEST_CASE_FIXTURE(chat,
                  "a message has the time of the wall clock, not of its id") {
  auto ahead = said(ann, "c1", "1", start + 10'800'000);
  ahead.ts = start;
  CHECK(test::position_in(run(ahead)).ts == start);
  CHECK(test::position_in(run(ahead)).ts == start); // a retry
  const auto kept = row<conv_entry>(keys.message(group, message_seq{1}));
  REQUIRE(kept);
  CHECK(kept->id == ahead.id);
  CHECK(kept->ts == start);
  run(edit_message{group, ann, message_seq{1}, "2", at(start + 10'800'001), "",
                   start + 1});
  const auto edited = row<conv_entry>(keys.message(group, message_seq{1}));
  REQUIRE(edited);
  CHECK(edited->ts == start);
  CHECK(edited->as<message_entry>()->edited_ms == start + 1);
  CHECK(row<conv_entry>(keys.change(group, message_seq{2}))->ts == start + 1);
}

TEST_CASE_FIXTURE(chat,
                  "what an invisible user reads is not reported to others") {
  for (const auto* one : {"c1", "c2", "c3"})
    run(said(ann, one, "{}"));
  run(advance_mark{group, bob, message_seq{1}, message_seq{1}});
  const auto bobs = [this] {
    return row<member_row>(keys.member(group, bob.value())).value();
  };
  CHECK_FALSE(bobs().shown);
  CHECK(run(advance_mark{group, bob, message_seq{3}, {}, true}).fresh);
  CHECK(marks_in(
          run(advance_mark{group, bob, message_seq{3}, message_seq{2}, true}))
        == mark_pair{message_seq{3}, message_seq{2}});
  CHECK(bobs().read == message_seq{2});
  CHECK(bobs().read_ordinal == 2);
  CHECK(bobs().shown == mark_pair{message_seq{1}, message_seq{1}});
  // Bob is no longer invisible, so resending the same read position is a
  // change: it reveals the position to other members.
  CHECK(run(advance_mark{group, bob, message_seq{3}, message_seq{2}}).fresh);
  CHECK_FALSE(bobs().shown);
  CHECK_FALSE(
    run(advance_mark{group, bob, message_seq{3}, message_seq{2}}).fresh);
  run(advance_mark{group, bob, message_seq{3}, message_seq{3}, true});
  run(said(bob, "c4", "{}")); // sending advances Bob's read position
  CHECK_FALSE(bobs().shown);
}

TEST_CASE_FIXTURE(chat, "a non-member cannot send messages") {
  CHECK(run(said(user_id{"eve"}, "c1", "{}"))
        == apply_result{.error = errc::conv_not_found});
  auto nowhere = said(ann, "c1", "{}");
  nowhere.conv = conv_id{"g:2"};
  CHECK(run(nowhere).error == errc::conv_not_found);
  CHECK(conv().head == message_seq{0});
}

TEST_CASE_FIXTURE(chat, "the newest id is stored") {
  run(said(ann, "c1", "1", start + 9));
  run(said(ann, "c2", "2", start));
  CHECK(conv().last_id == at(start + 9));
}

TEST_CASE_FIXTURE(chat, "sending a message marks no earlier one as read") {
  run(said(ann, "c1", "1"));
  run(said(bob, "c1", "2"));
  CHECK(marks(ann).read == message_seq{1});
  CHECK(marks(ann).delivered == message_seq{1});
  CHECK(marks(bob).read == message_seq{0});
}

TEST_CASE_FIXTURE(
  chat, "read positions never decrease and never exceed the latest seq") {
  for (const auto* cid : {"1", "2", "3"})
    run(said(ann, cid, "{}"));
  CHECK(marks_in(run(advance_mark{group, bob, message_seq{2}, message_seq{1}}))
        == mark_pair{message_seq{2}, message_seq{1}});
  CHECK(run(advance_mark{group, bob, message_seq{1}, message_seq{0}})
        == apply_result{});
  CHECK(marks_in(run(advance_mark{group, bob, message_seq{99}, message_seq{0}}))
        == mark_pair{message_seq{3}, message_seq{1}});
  CHECK(marks(bob).delivered == message_seq{3});
  CHECK(marks(bob).read == message_seq{1});
}

TEST_CASE_FIXTURE(chat, "a read message counts as delivered") {
  run(said(ann, "1", "{}"));
  auto result = run(advance_mark{group, bob, message_seq{0}, message_seq{1}});
  CHECK(marks_in(result).delivered == message_seq{1});
  CHECK(marks(bob).delivered == message_seq{1});
}

TEST_CASE_FIXTURE(chat, "a receipt needs a member and a conversation") {
  CHECK(run(advance_mark{group, user_id{"eve"}, {}, {}}).error
        == errc::conv_not_found);
  CHECK(run(advance_mark{conv_id{"g:2"}, ann, {}, {}}).error
        == errc::conv_not_found);
}

TEST_CASE_FIXTURE(chat, "an append reads one row and writes each row once") {
  run(said(ann, "warm", "{}"));
  rows.reads = rows.writes = 0;
  for (int i = 0; i < 100; ++i)
    apply(said(ann, std::to_string(i), "{}"));
  end_batch();
  // Each message needs one read, for its idempotency key.
  CHECK(rows.reads == 100);
  // Each message writes three rows: itself, its idempotency key and its feed
  // event. The conversation and the member are written once.
  CHECK(rows.writes == 300 + 2);
}

TEST_CASE_FIXTURE(chat, "a discarded batch leaves no trace") {
  run(said(ann, "c1", "{}"));
  apply(said(ann, "c2", "{}"));
  view.forget();
  auto again = run(said(ann, "c3", "{}"));
  CHECK(test::position_in(again).seq == message_seq{2});
  CHECK(marks(ann).read == message_seq{2});
}

TEST_CASE_FIXTURE(chat, "a damaged row is an error, not an absent row") {
  run(said(ann, "c1", "{}"));
  auto key = keys.dedupe(group, ann, "c1");
  rows.committed[key].back() ^= 1;
  apply(said(ann, "c1", "{}"));
  CHECK(view.status().error() == "damaged row in table 5");
}

TEST_CASE_FIXTURE(chat, "a failed read is an error, not an absent row") {
  rows.fail_reads = true;
  CHECK(view.status());
  apply(said(ann, "c1", "{}"));
  CHECK_FALSE(view.status());
}

TEST_CASE_FIXTURE(
  chat,
  "a new notification level keeps messages muted that an expired level muted") {
  run(set_notify{group, bob, notify_level::mentions});
  run(set_notify{group, bob, notify_level::nothing, start + 25});
  for (int i = 0; i < 5; ++i)
    run(said(ann, std::to_string(i), "{}", start + 10 * i));
  run(set_notify{group, bob, notify_level::all});
  CHECK(
    marks(bob).silenced
    == silenced_seqs{.messages = message_seq{5}, .mentions = message_seq{3}});
}

} // namespace apply_messages_test
