// Tests the Raft commands for users, conversation lists, conversations and the
// outbox.
#include "model/limits.hpp"
#include "storage/apply/state_machine.hpp"
#include "tests/fixtures/map_rows.hpp"

#include <doctest/doctest.h>

#include <string>
#include <utility>
#include <variant>

namespace state_machine_test {

using namespace caucus;
using namespace caucus::storage;

namespace {

const user_id ann{"ann"};
const user_id bob{"bob"};
const user_id cid{"cid"};
const conv_id pair = direct_conv_id(ann, bob);
const conv_id group{"g:1"};

struct of_ann : test::machine_fixture {
  of_ann() : machine_fixture(shard_of(ann)) {}
};

struct of_pair : test::machine_fixture {
  of_pair() : machine_fixture(shard_of(pair)) {}
};

struct of_group : test::machine_fixture {
  of_group() : machine_fixture(shard_of(group)) {}
};

const create_conversation create_group{group, conv_kind::group, bob,
                                       "tea", {ann, bob, cid},  7};

} // namespace

TEST_CASE("a command is either for the control group or for the shards") {
  // The commands below have empty ids, so use the shard of the empty id. They
  // may fail there, but not with errc::internal, which means "unknown command".
  const shard_id shard = shard_of(conv_id{});
  const auto try_all = [&]<class... Commands>(type_list<Commands...>) {
    const auto try_one = [&](const command& command) {
      CAPTURE(command.index());
      const auto here = test::machine_fixture{shard}.run(command);
      const auto control = test::machine_fixture{control_shard}.run(command);
      // Either the shard or the control group handles the command, never both.
      // Only `start_hash` is for all Raft groups.
      CHECK((here.error != errc::internal) + (control.error != errc::internal)
            == (holds_alternative<start_hash>(command) ? 2 : 1));
    };
    (try_one(Commands{}), ...);
  };
  try_all(command::types{});
}

TEST_CASE_FIXTURE(of_ann, "a new user gets a row and credentials") {
  auto result = run(create_user{ann, "Ann", "hash", 5});
  CHECK(result
        == apply_result{.fresh = true, .outbox_rows = 1, .feed_only = true});
  auto user = row<user_row>(keys.user(ann));
  REQUIRE(user);
  CHECK(user->name == "Ann");
  CHECK(user->created_ms == 5);
  CHECK(user->last_seen_ms == 0);
  CHECK(row<credentials_row>(keys.credentials(ann))->password_hash == "hash");
}

TEST_CASE_FIXTURE(of_ann, "a taken user name stays with its owner") {
  apply(create_user{ann, "Ann", "hash", 5});
  // The name is rejected both in the same batch and in a later one.
  CHECK(apply(create_user{ann, "Eve", "evil", 6}).error == errc::user_exists);
  end_batch();
  CHECK(run(create_user{ann, "Eve", "evil", 6}).error == errc::user_exists);
  CHECK(row<user_row>(keys.user(ann))->name == "Ann");
  CHECK(row<credentials_row>(keys.credentials(ann))->password_hash == "hash");
}

TEST_CASE_FIXTURE(of_ann, "the last_seen time only moves forward") {
  CHECK(run(set_last_seen{ann, 9}).error == errc::user_not_found);
  run(create_user{ann, "Ann", "hash", 5});
  CHECK(run(set_last_seen{ann, 9}).fresh);
  CHECK_FALSE(run(set_last_seen{ann, 8}).fresh);
  CHECK_FALSE(run(set_last_seen{ann, 9}).fresh);
  CHECK(row<user_row>(keys.user(ann))->last_seen_ms == 9);
}

TEST_CASE_FIXTURE(of_ann, "the latest report about being online wins") {
  run(create_user{ann, "Ann", "hash", 5});
  run(choose_status{ann, presence_status::away, 6});
  CHECK(run(set_last_seen{ann, 9, presence_status::online}).fresh);
  CHECK(row<user_row>(keys.user(ann))->status == presence_status::away);
  CHECK(row<online_row>(keys.online("ann")));
  CHECK_FALSE(run(set_last_seen{ann, 9, presence_status::online}).fresh);
  // The status changes even though the presence update has an older time.
  CHECK(run(set_last_seen{ann, 3, presence_status::offline}).fresh);
  CHECK(row<user_row>(keys.user(ann))->status == presence_status::offline);
  CHECK(row<user_row>(keys.user(ann))->last_seen_ms == 9);
  CHECK_FALSE(row<online_row>(keys.online("ann")));
}

TEST_CASE_FIXTURE(of_ann,
                  "a chosen status is kept while the user comes and goes") {
  const auto invisible = presence_status::invisible;
  CHECK(run(choose_status{ann, invisible, 5}).error == errc::user_not_found);
  run(create_user{ann, "Ann", "hash", 5});
  CHECK(row<user_row>(keys.user(ann))->chosen == presence_status::online);
  run(set_last_seen{ann, 6, presence_status::online});
  CHECK(run(choose_status{ann, invisible, 7}).fresh);
  CHECK_FALSE(run(choose_status{ann, invisible, 8}).fresh);
  CHECK(row<user_row>(keys.user(ann))->status == invisible);
  // The last-seen time is the moment when Ann became invisible.
  CHECK(row<user_row>(keys.user(ann))->last_seen_ms == 7);
  run(set_last_seen{ann, 7, presence_status::offline});
  CHECK(row<user_row>(keys.user(ann))->chosen == invisible);
  // A delayed `online` update must not override the invisible status.
  run(set_last_seen{ann, 7, presence_status::online});
  CHECK(row<user_row>(keys.user(ann))->status == invisible);
  CHECK(run(choose_status{ann, presence_status::offline, 9}).error
        == errc::bad_request);
}

TEST_CASE_FIXTURE(
  of_ann, "a membership is written once, and a repeated one changes nothing") {
  membership_row membership{pair, conv_kind::direct, bob, 7};
  CHECK(run(put_membership{ann, membership}).fresh);
  membership.since_ms = 8;
  CHECK(run(put_membership{ann, membership})
        == apply_result{.content = kept_result{}});
  auto found = row<membership_row>(keys.user_conversation(ann, pair.value()));
  REQUIRE(found);
  CHECK(found->since_ms == 7);
  CHECK(found->peer == bob);
}

TEST_CASE_FIXTURE(of_ann,
                  "malformed names and users of other shards are refused") {
  CHECK(run(create_user{user_id{"a/b"}, "", "", 0}).error == errc::bad_request);
  CHECK(run(create_user{user_id{std::string("a\0b", 3)}, "", "", 0}).error
        == errc::bad_request);
  CHECK(run(put_membership{ann, {conv_id{"x"}, conv_kind::group, {}, 0}}).error
        == errc::bad_request);
  REQUIRE(shard_of(bob) != shard);
  CHECK(run(create_user{bob, "", "", 0}).error == errc::internal);
  CHECK(rows.committed.empty());
}

TEST_CASE_FIXTURE(of_group, "a new group has its members and one owner") {
  auto result = run(create_group);
  CHECK(result.fresh);
  CHECK(result.outbox_rows == 3);
  auto conv = row<conversation_row>(keys.conversation(group));
  REQUIRE(conv);
  CHECK(conv->title == "tea");
  CHECK(conv->creator == bob);
  CHECK(conv->created_ms == 7);
  CHECK(conv->member_count == 3);
  CHECK(conv->head == message_seq{0});
  CHECK(row<member_row>(keys.member(group, "ann"))->role
        == member_role::member);
  CHECK(row<member_row>(keys.member(group, "bob"))->role == member_role::owner);
}

TEST_CASE_FIXTURE(of_pair, "a direct conversation has no owner") {
  for (const auto& user : {ann, bob})
    CHECK(run(create_conversation{pair, conv_kind::direct, user, "", {user}, 7})
            .outbox_rows
          == 1);
  for (const auto* name : {"ann", "bob"})
    CHECK(row<member_row>(keys.member(pair, name))->role
          == member_role::member);
}

TEST_CASE("a conversation with oneself has one member, who is also the peer") {
  auto notes = direct_conv_id(ann, ann);
  test::machine_fixture at{shard_of(notes)};
  CHECK(at.run(create_conversation{notes, conv_kind::direct, ann, "", {ann}, 7})
          .outbox_rows
        == 1);
  CHECK(at.row<outbox_row>(at.keys.outbox(1))->as<membership_row>()->peer
        == ann);
}

TEST_CASE_FIXTURE(of_group, "creating a conversation again changes nothing") {
  apply(create_group);
  CHECK(apply(create_group) == apply_result{}); // in the same batch
  end_batch();
  auto before = rows.committed;
  auto again = create_group;
  again.title = "coffee";
  CHECK(run(again) == apply_result{});
  CHECK(rows.committed == before);
}

TEST_CASE_FIXTURE(of_group, "an invalid group is refused completely") {
  auto unsorted = create_group;
  std::swap(unsorted.members[0], unsorted.members[1]);
  CHECK(run(unsorted).error == errc::bad_request);
  auto twice = create_group;
  twice.members = {ann, bob, bob};
  CHECK(run(twice).error == errc::bad_request);
  auto outsider = create_group;
  outsider.creator = user_id{"eve"};
  CHECK(run(outsider).error == errc::bad_request);
  auto direct = create_group;
  direct.kind = conv_kind::direct;
  CHECK(run(direct).error == errc::bad_request);
  auto nobody = create_group;
  nobody.members.clear();
  CHECK(run(nobody).error == errc::bad_request);
  auto crowd = create_group;
  crowd.members.resize(limits::members_max.after + 1, ann);
  CHECK(run(crowd).error == errc::too_many_members);
  CHECK(rows.committed.empty());
}

TEST_CASE_FIXTURE(of_group, "the numbers of outbox rows are never reused") {
  run(create_group);
  CHECK(run(finish_outbox{{1, 2, 3}}).fresh);
  CHECK_FALSE(run(finish_outbox{{1, 2, 3, 99}}).fresh);
  CHECK_FALSE(row<outbox_row>(keys.outbox(1)));
  // Another group chat in the same shard gets the next outbox row numbers.
  auto other = create_group;
  for (int i = 2; shard_of(other.conv) != shard || other.conv == group; ++i)
    other.conv = conv_id{"g:" + std::to_string(i)};
  run(other);
  CHECK_FALSE(row<outbox_row>(keys.outbox(3)));
  CHECK(row<outbox_row>(keys.outbox(4))->as<membership_row>()->conv
        == other.conv);
  CHECK(row<outbox_row>(keys.outbox(6)));
}

TEST_CASE_FIXTURE(
  of_group, "rows that are created and finished in one batch are not stored") {
  apply(create_group);
  CHECK(apply(finish_outbox{{1, 2, 3}}).fresh);
  CHECK_FALSE(apply(finish_outbox{{1}}).fresh);
  end_batch();
  CHECK_FALSE(row<outbox_row>(keys.outbox(1)));
}

TEST_CASE("a user's written bytes are summed up for each day") {
  const user_id ann{"ann"};
  test::machine_fixture shard{shard_of(ann)};
  const auto count = [&](std::uint32_t day, std::uint64_t bytes) {
    return shard.run(count_bytes{ann, day, bytes, 100}).error;
  };
  const auto written = [&] {
    const auto row = shard.row<written_row>(shard.keys.written(ann)).value();
    return std::pair{row.day, row.bytes};
  };
  CHECK(count(7, 1) == errc::user_not_found);
  shard.run(create_user{ann, "Ann", "hash", 5});
  CHECK(count(7, 60) == errc::none);
  CHECK(count(7, 39) == errc::none);
  CHECK(count(7, 1) == errc::quota_exceeded);
  CHECK(count(6, 1) == errc::quota_exceeded); // from a clock that is behind
  CHECK(written() == std::pair{std::uint32_t{7}, std::uint64_t{101}});
  CHECK(count(8, 99) == errc::none);
  CHECK(written() == std::pair{std::uint32_t{8}, std::uint64_t{99}});
  // A leader's clock was 8 days ahead. The quota used on that future day must
  // not block the user for 8 days.
  CHECK(count(16, 100) == errc::quota_exceeded);
  CHECK(count(8, 1) == errc::none);
}

TEST_CASE("a time in the future is corrected once the clock is right") {
  const user_id ann{"ann"};
  constexpr unix_ms now = 1'800'000'000'000;
  constexpr unix_ms days_8 = 8 * 24 * 3'600'000LL;
  test::machine_fixture shard{shard_of(ann)};
  shard.run(create_user{ann, "Ann", "hash", 5});
  const auto seen = [&](unix_ms when) {
    shard.run(set_last_seen{ann, when});
    return shard.row<user_row>(shard.keys.user(ann))->last_seen_ms;
  };
  CHECK(seen(now + days_8) == now + days_8);
  CHECK(seen(now) == now);
  // A slightly older last-seen time means a reordered update, and is ignored.
  CHECK(seen(now - 1000) == now);
}

} // namespace state_machine_test
