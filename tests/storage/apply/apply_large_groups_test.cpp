#include "model/conversations/large_groups.hpp"
#include "model/limits/jobs.hpp"
#include "tests/fixtures/map_rows.hpp"

#include <doctest/doctest.h>

#include <string>

namespace apply_large_groups_test {

using namespace caucus;
using namespace caucus::storage;

namespace {

const conv_id group{"g:1"};
const user_id owner{"u10000"};
const user_id zoe{"zoe"};
constexpr auto small = limits::small_group_members_max;

struct hall : test::machine_fixture {
  hall() : machine_fixture(shard_of(group)) {}

  apply_result create(std::size_t size) {
    create_conversation creation{group, conv_kind::group, owner, "", {}, 7};
    for (std::size_t i = 0; i < size; ++i)
      creation.members.emplace_back("u" + std::to_string(10000 + i));
    return run(creation);
  }
  apply_result add() {
    return run(add_group_members{group, owner, {zoe}, next()});
  }
  apply_result leave() {
    return run(remove_group_members{group, zoe, {zoe}, next()});
  }
  apply_result say(const char* cid) {
    return run(append_message{group, owner, cid, "{}", {}, next()});
  }
  message_id next() {
    return snowflake::make(snowflake::epoch_ms + ++last, node_id{1}, 0);
  }
  conversation_row conv() {
    return row<conversation_row>(keys.conversation(group)).value();
  }
  membership_row newest_membership() {
    const auto number = row<shard_counters>(keys.counters())->outbox_last;
    return std::get<membership_row>(row<outbox_row>(keys.outbox(number))->work);
  }

  unix_ms last = 0;
};

} // namespace

TEST_CASE_FIXTURE(hall, "the lists of all members are updated only when a "
                        "group first becomes large") {
  create(small);
  CHECK(add().outbox_rows == small + 1);
  CHECK(uses_channel(conv()));
  const auto left = leave();
  CHECK(left.as<entry_result>()->changes.members.size() == small);
  CHECK(conv().last_removal == message_seq{2});
  CHECK_FALSE(uses_channel(conv()));
  CHECK(add().outbox_rows == 1);
  CHECK(newest_membership().has_channel);
}

TEST_CASE_FIXTURE(hall, "a join into a large group is only in the feed") {
  create(small + 1);
  CHECK(add().outbox_rows == 1);
  CHECK(conv().head == message_seq{});
  CHECK(conv().member_count == small + 2);
  CHECK(row<member_row>(keys.member(group, zoe))->read == message_seq{});
  CHECK(row<feed_row>(keys.feed(position_of(log_index{index}, 0)))->members
        == std::vector{zoe});
}

TEST_CASE_FIXTURE(
  hall, "`sync` does not report a group that becomes large as newly joined") {
  test::machine_fixture home{shard_of(zoe)};
  const auto stamp_after = [&home](bool has_channel) {
    home.run(put_membership{zoe, {.conv = group, .has_channel = has_channel}});
    return home.row<membership_row>(home.keys.user_conversation(zoe, group))
      ->changed_at;
  };
  const auto joined = stamp_after(false);
  CHECK(joined != log_index{});
  CHECK(stamp_after(true) == joined);
}

TEST_CASE_FIXTURE(hall, "the last join or leave wins in the user's list") {
  create(small + 1);
  std::vector<membership_row> changes;
  for (int i = 0; i < 4; ++i) {
    i % 2 == 0 ? add() : leave();
    changes.push_back(newest_membership());
  }
  for (std::size_t a = 0; a < changes.size(); ++a)
    for (std::size_t b = 0; b < changes.size(); ++b) {
      test::machine_fixture home{shard_of(zoe)};
      home.run(put_membership{zoe, changes[a]});
      home.run(put_membership{zoe, changes[b]});
      CHECK(home.rows.committed.contains(home.keys.large_group(zoe, group))
            != changes[std::max(a, b)].gone);
    }
}

TEST_CASE_FIXTURE(hall,
                  "a large group of rc.1 gets its channel with a message") {
  cluster_version = first_version;
  create(small + 1);
  CHECK(add().as<entry_result>() != nullptr);
  CHECK(say("a").outbox_rows == 0);
  cluster_version = newest_version;
  CHECK(say("b").outbox_rows == small + 2);
  CHECK(say("c").outbox_rows == 0);
  CHECK(uses_channel(conv()));
}

TEST_CASE_FIXTURE(
  hall,
  "a job deletes many members, and the group id is blocked until it ends") {
  const delete_conversation deletion{group, owner, true};
  create(limits::job_step_entries + 1);
  SUBCASE("rc.1 deletes all at once") {
    cluster_version = first_version;
    CHECK(run(deletion).outbox_rows == limits::job_step_entries + 1);
  }
  SUBCASE("in steps") {
    CHECK(run(deletion).outbox_rows == limits::job_step_entries);
    CHECK(create(1).error == errc::unavailable);
    CHECK(run(advance_job{}).outbox_rows == 1);
  }
  CHECK(newest_membership().gone);
  CHECK(create(1).fresh);
}

} // namespace apply_large_groups_test
