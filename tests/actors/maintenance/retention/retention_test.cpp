// Tests which messages and other conversation events the retention policy
// deletes, and what is left of them, with a real database.
#include "actors/maintenance/retention/expired_count.hpp"
#include "actors/maintenance/retention/expiry_scan.hpp"
#include "actors/maintenance/retention/retention_clock.hpp"
#include "actors/reading/history.hpp"
#include "actors/reading/reader_queries.hpp"
#include "actors/services/peer_clocks.hpp"
#include "tests/fixtures/state_filler.hpp"

#include <doctest/doctest.h>

namespace retention_test {

using namespace caucus;
using namespace std::chrono_literals;

namespace {

const user_id ann{"ann"};
const user_id bob{"bob"};
const conv_id tea{"g:1"};

struct fixture {
  fixture() { fill.converse(tea, {ann, bob}); }

  void put(const command& command) { fill.put(shard_of(tea), command); }
  message_id next_id() { return snowflake::make(++now, node_id{1}, 0); }
  void send(message_seq reply_to = {}) {
    put(append_message{.conv = tea,
                       .from = ann,
                       .cid = std::to_string(now),
                       .body = "{}",
                       .id = next_id(),
                       .reply_to = reply_to});
  }
  /// Runs a full expiry pass, and returns the number of Raft commands that it
  /// needed.
  int expire(std::chrono::seconds keep) {
    int count = 0;
    for (expiry_scan scan{store, shard_of(tea), keep, now};
         !scan.is_finished();)
      for (const auto& command : scan.take_step().commands) {
        put(command);
        ++count;
      }
    return count;
  }

  test::shard_disk disk;
  storage::state_store& store = disk.db->state();
  test::state_filler fill{*disk.db};
  unix_ms now = snowflake::epoch_ms;
};

} // namespace

TEST_CASE_FIXTURE(fixture,
                  "a count previews what a shorter retention would delete") {
  const auto count = [this](bool is_late) {
    return load_expired_count(store,
                              {expiring_kind::messages, 10, {shard_of(tea)}},
                              now, [=] { return is_late; });
  };
  for (int i = 0; i < 600; ++i)
    send();
  CHECK(count(false).conversations == 0);
  now += 10'000;
  send();
  CHECK(count(false).items == 600);
  CHECK(count(false).conversations == 1);
  CHECK_FALSE(count(false).is_partial);
  CHECK(count(true).is_partial);
}

TEST_CASE_FIXTURE(fixture, "old entries expire in steps, with their rows") {
  send();
  const message_seq first{1};
  put(pin_message{
    .conv = tea, .from = ann, .target = first, .on = true, .id = next_id()});
  put(report_message{tea, bob, first, "spam", now});
  for (std::uint64_t i = 0; i < limits::retention_step_entries; ++i)
    send(first);
  CHECK(expire(1h) == 0);
  now += in_ms(1h);
  CHECK(expire(0s) == 0);
  CHECK(expire(1h) == 2);
  CHECK(store.conversation(tea)->pins.empty());
  using storage::data_table;
  for (const auto table : {data_table::message, data_table::change,
                           data_table::reply, data_table::report})
    CHECK(store.positions(shard_of(tea), {table, {}, {}}, {}, 1).empty());
}

TEST_CASE_FIXTURE(fixture, "a retry does not bring an expired message back") {
  append_message sent{tea, ann, "c", "{}", {}, next_id()};
  const import_messages imported{
    tea, {{next_id(), ann, "i", "{}", {}, now}}, true};
  put(sent);
  put(imported);
  now += in_ms(1h);
  REQUIRE(expire(1h) == 1);
  const auto retry = fill.put(shard_of(tea), sent);
  REQUIRE(retry.as<duplicate_result>() != nullptr);
  CHECK(retry.as<duplicate_result>()->seq == message_seq{1});
  // Unlike a retry, a second import restores the expired message.
  CHECK(fill.put(shard_of(tea), imported).fresh);
  // Nothing tells the expired body from another one.
  for (int guess = 0; guess < 10; ++guess) {
    sent.body = std::to_string(guess);
    CHECK(fill.put(shard_of(tea), sent) == retry);
  }
}

TEST_CASE_FIXTURE(fixture, "a leader's old date does not expire a message") {
  now += in_ms(48h);
  put(append_message{.conv = tea,
                     .from = ann,
                     .cid = "c",
                     .body = "{}",
                     .id = next_id(),
                     .ts = now - in_ms(24h)});
  CHECK(expire(1h) == 0);
  now += in_ms(1h);
  CHECK(expire(1h) == 1);
}

TEST_CASE_FIXTURE(fixture,
                  "after an expiry, readers see a new start of the history") {
  send();
  send();
  now += in_ms(1h);
  send();
  const auto before = store.conversation(tea).value();
  REQUIRE(expire(1h) == 1);
  SUBCASE("even if they began before it") {
    page_budget budget;
    const auto page = history_reader{store, before, budget}.read(
      frame::msg_history{tea, {}, message_seq{}, 0});
    CHECK(page.first_seq == message_seq{3});
    CHECK(page.range->from == message_seq{3});
  }
  SUBCASE("a read position at an expired message leaves only the rest unread") {
    put(advance_mark{tea, bob, message_seq{2}, message_seq{2}});
    CHECK(load_summaries(store, {bob, {{.conv = tea}}}).at(0).unread == 1);
  }
}

TEST_CASE_FIXTURE(fixture,
                  "a group's own retention hides no report from admins") {
  const auto count_reports = [this] {
    return store.positions(shard_of(tea), {storage::data_table::report}, {}, 1)
      .size();
  };
  send();
  const message_seq first{1};
  put(report_message{tea, bob, first, "spam", now});
  put(update_conversation{
    .conv = tea, .from = ann, .id = next_id(), .keep_messages_s = 10});
  now += in_ms(1min);
  REQUIRE(expire(1h) == 1);
  CHECK(count_reports() == 1);
  put(delete_message{.conv = tea,
                     .from = bob,
                     .target = first,
                     .id = next_id(),
                     .privileged = true});
  CHECK(count_reports() == 0);
}

TEST_CASE_FIXTURE(fixture, "a message from the future ages from its import") {
  const auto future = now + in_ms(1000h);
  put(import_messages{tea, {{next_id(), ann, "c", "{}", {}, future}}, true});
  CHECK(expire(1h) == 0);
  now += in_ms(1h);
  CHECK(expire(1h) == 1);
}

TEST_CASE("retention ignores a jump of the clock until it has lasted a day") {
  constexpr auto year = in_ms(365 * 24h);
  constexpr auto day = in_ms(limits::clock_jump_wait);
  retention_clock clock;
  CHECK(clock.read(1000, 0) == 1000);
  CHECK(clock.read(year, 5) == 1005);
  CHECK(clock.read(900, 6) == 900);
  CHECK(clock.read(year, 7) == 901);
  CHECK(clock.read(year + day, 7 + day) == year + day);
}

TEST_CASE("retention never follows a clock that the peers contradict") {
  constexpr auto year = in_ms(365 * 24h);
  constexpr auto day = in_ms(limits::clock_jump_wait);
  peer_clocks peers;
  peers.put(node_id{1}, -year);
  CHECK(retention_clock{}.read(year, 0, peers.correction()) == 0);
  retention_clock clock;
  clock.read(0, 0);
  for (const auto time : {day, 2 * day, 3 * day})
    CHECK(clock.read(year + time, time, peers.correction()) == time);
  peers.put(node_id{2}, 5); // outvotes the first peer
  CHECK(peers.correction() == 0);
  CHECK(clock.read(year + 3 * day, 3 * day) == 3 * day);
}

TEST_CASE("a long stop counts as a jump, and its wait survives restarts") {
  constexpr auto month = in_ms(30 * 24h);
  constexpr auto half_day = in_ms(limits::clock_jump_wait) / 2;
  constexpr auto stop = in_ms(limits::clock_stop_max);
  retention_clock first;
  first.resume({1000}, 0);
  SUBCASE("a short stop does not") {
    CHECK(first.read(stop, 0) == stop);
  }
  SUBCASE("a further jump waits again") {
    CHECK(first.read(month, 0) == 1000 + stop);
    CHECK(first.read(month + half_day, half_day) == 1000 + stop + half_day);
    retention_clock second;
    second.resume(first.current(), 0);
    CHECK(second.read(9 * month, 0) == 1000 + 2 * stop + half_day);
    CHECK(second.read(9 * month, half_day) == month + stop + 2 * half_day);
  }
}

} // namespace retention_test
