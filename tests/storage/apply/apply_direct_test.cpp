// Tests that the first message of a direct conversation adds the other user.
#include "tests/fixtures/map_rows.hpp"
#include "tests/fixtures/results.hpp"

#include <doctest/doctest.h>

namespace apply_direct_test {

using namespace caucus;
using namespace caucus::storage;

namespace {

const user_id ann{"ann"};
const user_id bob{"bob"};
const conv_id pair = direct_conv_id(ann, bob);

struct of_two : test::machine_fixture {
  of_two() : machine_fixture(shard_of(pair)) {}

  apply_result create(const user_id& who, unix_ms now = 7) {
    return run(
      create_conversation{pair, conv_kind::direct, who, "", {who}, now});
  }
  apply_result say(const user_id& who, const std::string& cid) {
    return run(append_message{pair, who, cid, "{}", {}, message_id{++last}});
  }
  bool is_member(const user_id& user) {
    return row<member_row>(keys.member(pair, user.value())).has_value();
  }
  conversation_row conv() {
    return row<conversation_row>(keys.conversation(pair)).value();
  }
  outbox_row work(std::uint64_t number) {
    return row<outbox_row>(keys.outbox(number)).value();
  }

  std::uint64_t last = 100;
};

} // namespace

TEST_CASE_FIXTURE(
  of_two,
  "only the user who creates a direct conversation is a member at first") {
  const auto created = create(ann);
  CHECK(created.fresh);
  CHECK(created.outbox_rows == 1);
  CHECK(test::members_in(created) == std::vector{ann});
  CHECK(conv().unannounced);
  CHECK(conv().member_count == 2); // both users count
  CHECK(is_member(ann));
  CHECK_FALSE(is_member(bob));
  CHECK(work(1).user == ann);
  // Until the first message, `peer` names Ann herself instead of Bob, so that
  // Bob does not receive her presence.
  CHECK(work(1).as<membership_row>()->peer == ann);
  CHECK(create(ann) == apply_result{});
}

TEST_CASE_FIXTURE(of_two, "the first message adds the other user") {
  create(ann);
  const auto first = say(ann, "c1");
  CHECK(test::position_in(first).seq == message_seq{1});
  CHECK(test::members_in(first) == std::vector{ann, bob});
  CHECK(first.outbox_rows == 2);
  CHECK_FALSE(conv().unannounced);
  CHECK(is_member(bob));
  // Both users' conversation lists now name the other user.
  for (const auto number : {2, 3}) {
    const auto membership = std::get<membership_row>(work(number).work);
    CHECK(membership.peer == (work(number).user == ann ? bob : ann));
    CHECK(membership.version == message_seq{1});
    CHECK(membership.since_ms == 7);
  }
  CHECK(!test::changes_in(say(bob, "c1")).row);
  CHECK(test::position_in(say(ann, "c1")).seq == message_seq{1}); // a retry
}

TEST_CASE_FIXTURE(of_two, "the other user may write first") {
  create(ann);
  CHECK(say(user_id{"eve"}, "c1").error == errc::conv_not_found);
  CHECK(conv().unannounced);
  CHECK(test::members_in(say(bob, "c1")) == std::vector{bob});
  CHECK(row<member_row>(keys.member(pair, "bob"))->read == message_seq{1});
  CHECK(row<member_row>(keys.member(pair, "ann"))->read == message_seq{0});
}

TEST_CASE_FIXTURE(of_two,
                  "both users can create it without knowing of each other") {
  create(ann);
  const auto created = create(bob, 9);
  CHECK(created.fresh);
  CHECK(created.outbox_rows == 1);
  CHECK(test::members_in(created) == std::vector{bob});
  CHECK(work(2).user == bob);
  CHECK(work(2).as<membership_row>()->peer == bob);
  CHECK(work(2).as<membership_row>()->since_ms == 9);
  CHECK(conv().unannounced);
  CHECK(create(bob) == apply_result{});
  const auto first = say(ann, "c1");
  CHECK(test::members_in(first).size() == 1);
  CHECK(first.outbox_rows == 2);
}

TEST_CASE_FIXTURE(of_two,
                  "a direct conversation cannot begin with both users") {
  CHECK(
    run(create_conversation{pair, conv_kind::direct, ann, "", {ann, bob}, 7})
      .error
    == errc::bad_request);
}

TEST_CASE_FIXTURE(of_two, "a conversation with oneself adds nobody") {
  const auto notes = direct_conv_id(ann, ann);
  test::machine_fixture other{shard_of(notes)};
  other.run(create_conversation{notes, conv_kind::direct, ann, "", {ann}, 7});
  const auto made
    = other.row<conversation_row>(other.keys.conversation(notes)).value();
  CHECK_FALSE(made.unannounced);
  CHECK(made.member_count == 1);
}

} // namespace apply_direct_test
