// Tests background jobs: the deletion of a large conversation, and purges,
// which erase deleted data from disk.
#include "model/limits/jobs.hpp"
#include "model/snowflake.hpp"
#include "tests/fixtures/map_rows.hpp"
#include "tests/fixtures/results.hpp"

#include <doctest/doctest.h>

#include <algorithm>
#include <string>

namespace apply_jobs_test {

using namespace caucus;
using namespace caucus::storage;
using namespace std::chrono_literals;

namespace {

const user_id ann{"ann"};
const conv_id group{"g:1"};
constexpr auto step = limits::job_step_entries;
constexpr unix_ms noon = snowflake::epoch_ms + in_ms(12h);
const auto id = snowflake::make(noon, node_id{1}, 0);

struct busy_shard : test::machine_fixture {
  busy_shard() : machine_fixture(shard_of(group)) { create(); }

  void create() {
    run(create_conversation{group, conv_kind::group, ann, "", {ann}, noon});
  }
  apply_result say(const std::string& cid) {
    return run(append_message{group, ann, cid, "{}", {}, id});
  }
  void fill(std::uint64_t count) {
    for (std::uint64_t i = 0; i < count; ++i)
      say(std::to_string(i));
  }
  apply_result edit(const std::string& body, const std::string& cid = "") {
    if (std::string_view{body}.empty())
      return run(delete_message{group, ann, message_seq{1}, id});
    return run(edit_message{group, ann, message_seq{1}, body, id, cid});
  }
  void remove() { run(delete_conversation{group, ann, true, noon}); }
  job_queue queue() {
    return row<job_queue>(keys.job_queue()).value_or(job_queue{});
  }
  std::uint64_t count(data_table table) {
    return static_cast<std::uint64_t>(
      std::ranges::count_if(rows.committed, [table](const auto& one) {
        return table_of(one.first) == table;
      }));
  }
  bool has_just_removed_text() { return queue().removed == log_index{index}; }
};

} // namespace

TEST_CASE_FIXTURE(busy_shard, "a small conversation is deleted without a job") {
  fill(step - 1);
  edit("{\"a\":1}");
  CHECK(count(data_table::change) == 1);
  remove();
  CHECK(count(data_table::message) == 0);
  CHECK(count(data_table::change) == 0);
  CHECK(queue().size() == 0);
  CHECK(has_just_removed_text());
  CHECK_FALSE(run(advance_job{}).fresh);
}

TEST_CASE_FIXTURE(busy_shard, "a job deletes a large conversation in steps") {
  fill(2 * step + 1);
  remove();
  CHECK(count(data_table::message) == step + 1);
  CHECK(row<job_row>(keys.job(1))
        == job_row{delete_entries_job{group, {}}, noon, 2 * step + 1, step});
  CHECK(run(advance_job{}).fresh);
  CHECK(count(data_table::message) == 1);
  CHECK(run(advance_job{}).fresh);
  CHECK(count(data_table::message) == 0);
  CHECK(has_just_removed_text());
  CHECK(count(data_table::job) == 0);
  CHECK(queue().size() == 0);
}

TEST_CASE_FIXTURE(
  busy_shard,
  "a deletion job does not affect a new conversation with the same id") {
  fill(step + 5);
  remove();
  create();
  const auto said = say("new");
  const message_seq old{step + 5};
  CHECK(run(edit_message{group, ann, old, "[]", id}).error
        == errc::message_not_found);
  CHECK(run(react_message{group, ann, old, "+1", true, id}).error
        == errc::message_not_found);
  CHECK(run(pin_message{group, ann, old, true, id}).error
        == errc::message_not_found);
  run(advance_job{});
  CHECK(count(data_table::message) == 1);
  CHECK(row<conv_entry>(keys.message(group, test::position_in(said).seq))
          .has_value());
}

TEST_CASE_FIXTURE(busy_shard, "a purge waits for the jobs before it") {
  fill(step + 1);
  remove();
  CHECK(run(start_purge{noon}).fresh);
  CHECK_FALSE(run(start_purge{noon}).fresh);
  CHECK(queue().size() == 2);
  run(advance_job{});
  const log_index last_step{index};
  CHECK(queue().has_purge());
  CHECK(queue().purge_through == log_index{});
  run(advance_job{});
  CHECK_FALSE(queue().has_purge());
  CHECK(queue().purge_through == last_step);
}

TEST_CASE_FIXTURE(busy_shard,
                  "a purge changes nothing if no text was removed") {
  say("a");
  say("a");
  run(react_message{group, ann, message_seq{1}, "+1", true, id});
  const auto result = run(start_purge{noon});
  CHECK_FALSE(result.fresh);
  CHECK(test::content_of<purge_result>(result).index == log_index{index});
  CHECK(count(data_table::job_queue) == 0);
}

TEST_CASE_FIXTURE(
  busy_shard, "text that a late retry brings back into the log is purged too") {
  say("a");
  edit("[1]", "e");
  CHECK(has_just_removed_text());
  edit("");
  CHECK(has_just_removed_text());
  CHECK_FALSE(say("a").fresh);
  CHECK(has_just_removed_text());
  CHECK_FALSE(edit("[1]", "e").fresh);
  CHECK(has_just_removed_text());
  run(import_messages{
    group, {{.id = id, .from = ann, .cid = "a", .body = "{}"}}, true});
  CHECK(has_just_removed_text());
}

TEST_CASE_FIXTURE(
  busy_shard,
  "a purge is due within half the interval after the first removal") {
  CHECK_FALSE(queue().needs_purge(noon + in_ms(48h), 24h));
  say("a");
  edit("[1]");
  // Later deletions do not postpone the purge.
  run(delete_conversation{group, ann, true, noon + in_ms(12h)});
  CHECK_FALSE(queue().needs_purge(noon + in_ms(11h), 24h));
  CHECK(queue().needs_purge(noon + in_ms(12h), 24h));
  // A deletion time far in the future means that a clock was wrong, so the
  // purge is due at once.
  CHECK(queue().needs_purge(noon - in_ms(48h), 24h));
  // After a purge, the next one is not due for half of the 24 h interval.
  CHECK_FALSE(queue().needs_purge(noon + in_ms(13h), 24h, noon + in_ms(12h)));
  CHECK(queue().needs_purge(noon + in_ms(24h), 24h, noon + in_ms(12h)));
  run(start_purge{noon});
  CHECK_FALSE(queue().needs_purge(noon + in_ms(48h), 24h));
}

} // namespace apply_jobs_test
