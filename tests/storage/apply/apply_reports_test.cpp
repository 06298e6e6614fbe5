// Tests what an abuse report stores and for how long, and that the number of
// reports is limited.
#include "model/limits/reports.hpp"
#include "model/snowflake.hpp"
#include "tests/fixtures/map_rows.hpp"

#include <doctest/doctest.h>

namespace apply_reports_test {

using namespace caucus;
using namespace caucus::storage;

namespace {

const user_id ann{"ann"};
const user_id bob{"bob"};
const conv_id group{"g:1"};

/// A private group that Ann owns.
struct club : test::machine_fixture {
  club() : machine_fixture(shard_of(group)) {
    run(create_conversation{group, conv_kind::group, ann, "club", {ann}, 7});
  }
  message_id next_id() {
    return snowflake::make(snowflake::epoch_ms + ++count, node_id{1}, 0);
  }
  message_seq send() {
    const auto id = next_id();
    return run(append_message{group, ann, std::to_string(count), "{}", {}, id})
      .as<entry_result>()
      ->entry.seq;
  }
  apply_result report(message_seq seq, const user_id& from = ann) {
    return run(report_message{group, from, seq, "spam", 7, true});
  }

  std::int64_t count = 0;
};

} // namespace

TEST_CASE_FIXTURE(club, "reports are limited per user and per message") {
  for (std::size_t i = 0; i < limits::reports_per_reporter_max; ++i)
    REQUIRE(report(send()).fresh);
  const auto seq = send();
  CHECK(report(seq).error == errc::too_large);
  run(close_reports{group, message_seq{1}, 7});
  CHECK(report(seq).fresh);
  for (std::size_t i = 1; i < limits::reports_per_message_max; ++i)
    REQUIRE(report(seq, user_id{std::to_string(i)}).fresh);
  CHECK(report(seq, bob) == apply_result{});
}

TEST_CASE_FIXTURE(
  club, "a report ends when it is closed, or by a privileged deletion") {
  const auto seq = send();
  REQUIRE(report(seq).fresh);
  SUBCASE("closed") {
    run(close_reports{group, seq, 7});
  }
  SUBCASE("deleted") {
    run(delete_message{.conv = group,
                       .from = bob,
                       .target = seq,
                       .id = next_id(),
                       .privileged = true});
    CHECK(report(seq).error == errc::message_not_found);
  }
  SUBCASE("the group is deleted") {
    run(delete_conversation{group, ann, true, 7});
  }
  CHECK_FALSE(row<report_row>(keys.report(group, seq, ann)));
  CHECK(row<job_queue>(keys.job_queue()).value().removed != log_index{});
}

TEST_CASE_FIXTURE(club, "an author cannot change or delete a report's copy") {
  const auto seq = send();
  report(seq, bob);
  REQUIRE(run(edit_message{.conv = group,
                           .from = ann,
                           .target = seq,
                           .body = R"({"a":1})",
                           .id = next_id()})
            .fresh);
  REQUIRE(run(delete_message{group, ann, seq, next_id()}).fresh);
  const auto kept = row<report_row>(keys.report(group, seq, bob)).value();
  CHECK(get<message_entry>(kept.message.content).body == "{}");
}

TEST_CASE_FIXTURE(club,
                  "a group's own retention leaves a reported file alone") {
  const auto id = make_file_id(shard, node_id{1}, std::string(13, 'x'));
  run(begin_file{
    {.id = id, .owner = ann, .conv = group, .state = file_state::stored},
    true});
  REQUIRE(run(append_message{.conv = group,
                             .from = ann,
                             .cid = "c",
                             .body = "{}",
                             .id = next_id(),
                             .files = {file_ref{id}}})
            .fresh);
  report(message_seq{1});
  const auto is_released
    = [&] { return row<file_row>(keys.file(id)).value().is_released(); };
  SUBCASE("until the report is closed") {
    run(expire_entries{group, message_seq{2}, 7, true});
    CHECK_FALSE(is_released());
    run(close_reports{group, message_seq{1}, 7});
  }
  SUBCASE("the server's retention deletes it") {
    run(expire_entries{group, message_seq{2}, 7, false});
  }
  SUBCASE("an entry of version 2 deletes it") {
    cluster_version = 2;
    run(expire_entries{group, message_seq{2}, 7, true});
  }
  CHECK(is_released());
}

} // namespace apply_reports_test
