// Tests how push devices and pending push notifications are stored.
#include "model/limits.hpp"
#include "storage/format/records.hpp"
#include "tests/fixtures/map_rows.hpp"

#include <doctest/doctest.h>

#include <string>

namespace apply_push_test {

using namespace caucus;
using namespace caucus::storage;

namespace {

const user_id ann{"ann"};
const user_id bob{"bob"};
const conv_id tea{"g:42"};

push_device device(std::string name, std::string target = "https://x/") {
  return {std::move(name), push_kind::webhook, std::move(target), "secret", ""};
}

struct user_fixture : test::machine_fixture {
  user_fixture() : machine_fixture(shard_of(ann)) {
    // Make Ann a restricted user, who joins no default groups. Creating her
    // then queues no update for other shards in the outbox.
    run(create_user{.user = ann,
                    .name = "Ann",
                    .password_hash = "hash",
                    .now_ms = 7,
                    .restricted = true});
  }
  apply_result set(const push_device& device, bool on = true) {
    if (on)
      return run(register_device{ann, device});
    unregister_device command{ann, device.device};
    if (!device.target.empty())
      command.target = device.target;
    return run(command);
  }
  std::size_t devices() {
    const auto found = row<devices_row>(keys.devices(ann));
    return found ? found->all.size() : 0;
  }
  std::optional<push_row> push() {
    return row<push_row>(keys.push("ann", tea.value()));
  }
};

struct group : test::machine_fixture {
  group() : machine_fixture(shard_of(tea)) {
    run(create_conversation{tea, conv_kind::group, ann, "", {ann, bob}, 1});
  }
  apply_result reach(const user_id& who, std::uint64_t version, bool on) {
    return run(note_reach{tea, who, version, on});
  }
  apply_result say() {
    ++said;
    return run(append_message{
      tea, ann, std::to_string(said), "{}", {}, message_id{said}});
  }
  std::uint32_t reachable() {
    return row<conversation_row>(keys.conversation(tea))->reachable;
  }
  std::optional<unpushed_row> unpushed() {
    return row<unpushed_row>(keys.unpushed(tea.value()));
  }
  std::uint64_t said = 0;
};

} // namespace

TEST_CASE_FIXTURE(
  user_fixture,
  "the first and the last device are reported to the user's conversations") {
  CHECK(set(device("a")) == apply_result{.fresh = true, .outbox_rows = 1});
  auto work = row<outbox_row>(keys.outbox(1));
  REQUIRE(work);
  CHECK(work->user == ann);
  CHECK(std::get<push_reach>(work->work) == push_reach{{}, true});
  CHECK(set(device("b")) == apply_result{.fresh = true});
  CHECK(set(device("a"), false) == apply_result{.fresh = true});
  CHECK(set(device("a"), false) == apply_result{});
  CHECK(set(device("b"), false)
        == apply_result{.fresh = true, .outbox_rows = 1});
  CHECK(std::get<push_reach>(row<outbox_row>(keys.outbox(2))->work)
        == push_reach{{}, false});
  CHECK(devices() == 0);
}

TEST_CASE_FIXTURE(user_fixture,
                  "a device that is registered again stays one device") {
  set(device("a", "https://old/"));
  CHECK(set(device("a", "https://new/")).fresh);
  CHECK(devices() == 1);
  // The old push endpoint is reported as dead, but the device already has a new
  // one.
  CHECK_FALSE(set(device("a", "https://old/"), false).fresh);
  CHECK(devices() == 1);
  CHECK(set({.device = "a"}, false).fresh);
  CHECK(devices() == 0);
}

TEST_CASE_FIXTURE(user_fixture,
                  "the number of devices is limited, and the user must exist") {
  const auto limit = limits::push_devices_max;
  for (std::size_t i = 0; i < limit; ++i)
    CHECK(set(device("d" + std::to_string(i))).fresh);
  CHECK(set(device("more")).error == errc::too_large);
  CHECK(set(device("d0", "https://new/")).fresh);
  CHECK(devices() == limit);
  const user_id cat{"cat"};
  if (shard_of(cat) == shard)
    CHECK(run(register_device{cat, device("a")}).error == errc::user_not_found);
}

TEST_CASE_FIXTURE(
  user_fixture, "a user's new conversation is notified of the user's devices") {
  CHECK(run(put_membership{ann, {.conv = tea}}).outbox_rows == 0);
  set(device("a"));
  membership_row membership{.conv = tea, .version = message_seq{2}};
  CHECK(run(put_membership{ann, membership}).outbox_rows == 1);
  CHECK(std::get<push_reach>(row<outbox_row>(keys.outbox(2))->work)
        == push_reach{tea, true});
  membership.version = message_seq{3};
  membership.gone = true;
  CHECK(run(put_membership{ann, membership}).outbox_rows == 0);
}

TEST_CASE_FIXTURE(user_fixture,
                  "the newest failed pushes are stored with the devices") {
  const auto give_up = [this](std::uint64_t after, std::uint64_t seq) {
    const failed_push failed{tea,  message_seq{after}, message_seq{seq}, 1, "a",
                             "403"};
    run(finish_push{ann, tea, failed.seq, {failed}});
    return row<devices_row>(keys.devices(ann)).value_or(devices_row{}).given_up;
  };
  CHECK(give_up(0, 1).empty());
  set(device("a"));
  CHECK(give_up(0, 1).size() == 1);
  CHECK(give_up(0, 2).size() == 1); // the second failure replaces the first
  for (std::uint64_t i = 2; i <= limits::push_failures_max; ++i)
    CHECK(give_up(i, i + 1).size() == i);
  CHECK(give_up(90, 91).front().after == message_seq{2});
}

TEST_CASE_FIXTURE(user_fixture, "many missed messages are one push") {
  const auto note = [this](std::uint64_t seq) {
    return run(queue_push{ann, tea, message_seq{seq}, unix_ms(100 + seq)});
  };
  CHECK_FALSE(note(1).fresh); // there is no device
  set(device("a"));
  CHECK(note(1) == apply_result{.fresh = true, .outbox_rows = 1});
  CHECK(note(5).fresh);
  CHECK(push() == push_row{message_seq{5}, 101, 2});
  CHECK_FALSE(run(finish_push{ann, tea, message_seq{5}, {}, 1}).fresh);
  CHECK(push());
  CHECK(run(finish_push{ann, tea, message_seq{5}, {}, 2}).fresh);
  CHECK_FALSE(push());
}

TEST_CASE_FIXTURE(
  user_fixture,
  "logging out everywhere removes the devices, logging out once does not") {
  set(device("phone"));
  run(end_token{ann, 7, 100, 10});
  CHECK(devices() == 1);
  SUBCASE("all sessions were logged out") {
    CHECK(run(end_all_tokens{ann, 20}).outbox_rows == 1);
  }
  SUBCASE("the password was changed") {
    CHECK(run(set_password{ann, "new", 0, 20}).outbox_rows == 1);
  }
  CHECK(devices() == 0);
}

TEST_CASE_FIXTURE(group, "nothing is stored for users without a device") {
  CHECK(say().outbox_rows == 0);
  CHECK_FALSE(unpushed());
}

TEST_CASE_FIXTURE(group, "messages leave one unpushed row for members with a "
                         "device") {
  CHECK(reach(bob, 1, true).fresh);
  CHECK(reachable() == 1);
  CHECK(say().outbox_rows == 1);
  // The conversation is already queued for push notifications.
  CHECK(say().outbox_rows == 0);
  CHECK(unpushed().value().seq == message_seq{2});
  CHECK_FALSE(run(finish_unpushed{tea, message_seq{1}}).fresh);
  CHECK(run(finish_unpushed{tea, message_seq{2}}).fresh);
  CHECK_FALSE(unpushed());
}

TEST_CASE_FIXTURE(
  group,
  "a message from just before the device was registered is pushed, too") {
  say();
  CHECK_FALSE(unpushed());
  CHECK(reach(ann, 1, true).outbox_rows == 0); // the author needs no push
  CHECK(reach(bob, 1, true).outbox_rows == 1);
  CHECK(unpushed().value().seq == message_seq{1});
}

TEST_CASE_FIXTURE(group, "the newest report about a member's devices wins") {
  CHECK(reach(bob, 5, false).fresh);
  CHECK_FALSE(reach(bob, 4, true).fresh);
  CHECK(reachable() == 0);
  CHECK(reach(bob, 6, true).fresh);
  CHECK(reach(bob, 7, true).fresh);
  CHECK(reachable() == 1);
  CHECK_FALSE(reach(user_id{"cat"}, 8, true).fresh);
}

TEST_CASE_FIXTURE(group, "a member who leaves is no longer counted") {
  reach(bob, 1, true);
  reach(ann, 1, true);
  run(remove_group_members{tea, bob, {bob}, message_id{9}});
  CHECK(reachable() == 1);
  CHECK_FALSE(reach(bob, 2, true).fresh);
  run(add_group_members{tea, ann, {bob}, message_id{10}});
  CHECK(reachable() == 1);
  CHECK(reach(bob, 3, true).fresh);
  CHECK(reachable() == 2);
}

TEST_CASE_FIXTURE(group, "a member without a push device leaves no reach row") {
  SUBCASE("now") {}
  SUBCASE("before the upgrade") {
    cluster_version = version_1_1;
  }
  reach(bob, 1, true);
  reach(bob, 2, false);
  CHECK(run(remove_group_members{tea, bob, {bob}, message_id{1}}).fresh);
  CHECK(rows.committed.contains(keys.reach(tea, bob))
        == (cluster_version < version_1_2));
}

} // namespace apply_push_test
