// Tests deleting conversations and reusing their ids.
#include "model/limits.hpp"
#include "model/snowflake.hpp"
#include "tests/fixtures/map_rows.hpp"
#include "tests/fixtures/results.hpp"

#include <doctest/doctest.h>

#include <string>

namespace apply_deletion_test {

using namespace caucus;
using namespace caucus::storage;

namespace {

const user_id ann{"ann"};
const user_id bob{"auth0|bob"};
const user_id bot{"shop"};
const conv_id group{"g:1"};

/// A group with two messages, a reaction, and members with push devices.
struct club : test::machine_fixture {
  club() : machine_fixture(shard_of(group)) {
    create();
    say("one");
    say("two");
    run(react_message{group, bob, message_seq{1}, "+1", true, next(), "r1"});
    run(delete_message{group, ann, message_seq{2}, next()});
    run(note_reach{group, bob, 7, true});
    say("three");
  }

  void create() {
    made = apply(
      create_conversation{group, conv_kind::group, ann, "club", {ann, bob}, 7});
  }
  apply_result say(const std::string& cid) {
    return run(append_message{group, ann, cid, "{}", {}, next()});
  }
  apply_result remove() { return apply(delete_conversation{group, bot, true}); }
  message_id next() {
    return snowflake::make(snowflake::epoch_ms + ++last, node_id{1}, 0);
  }
  /// Counts the conversation's remaining rows, except those in the outbox.
  std::size_t left() {
    std::size_t count = 0;
    for (const auto& [key, value] : rows.committed)
      count += key.find(group.value()) != std::string::npos
               && table_of(key) != data_table::outbox;
    return count;
  }
  outbox_row work(std::uint64_t number) {
    return row<outbox_row>(keys.outbox(number)).value();
  }
  std::uint64_t works() {
    return row<shard_counters>(keys.counters())->outbox_last;
  }
  conversation_row conv() {
    return row<conversation_row>(keys.conversation(group)).value();
  }

  unix_ms last = 1000;
  apply_result made;
};

} // namespace

TEST_CASE_FIXTURE(club, "only a privileged caller can delete a conversation") {
  CHECK(run(delete_conversation{group, ann, false}).error == errc::forbidden);
  CHECK(run(delete_conversation{conv_id{"g:2"}, bot, true}).error
        == errc::conv_not_found);
  CHECK(conv().head == message_seq{5});
}

TEST_CASE_FIXTURE(club, "a deletion removes all rows and updates the members' "
                        "lists") {
  const auto before = works();
  const auto done = remove();
  end_batch();
  CHECK(done.fresh);
  CHECK(row<former_row>(keys.former(group))->head == message_seq{6});
  CHECK(done.outbox_rows == 2);
  CHECK(left() == 1); // only the row with the final seq remains
  CHECK(row<former_row>(keys.former(group))->head == message_seq{6});
  CHECK(work(before + 1).user == ann);
  CHECK(work(before + 2).user == bob);
  CHECK(work(before + 2).as<membership_row>()->gone);
  CHECK(work(before + 2).as<membership_row>()->version == message_seq{6});
  CHECK(remove().error == errc::conv_not_found);
  CHECK(say("four").error == errc::conv_not_found);
  CHECK(run(note_reach{group, bob, 8, true}) == apply_result{});
  CHECK(left() == 1);
}

TEST_CASE_FIXTURE(club, "a new conversation continues the numbers of the "
                        "deleted one with its id") {
  const auto last_id = conv().last_id;
  SUBCASE("in a later batch") {
    remove();
    end_batch();
  }
  SUBCASE("in the same batch") {
    remove();
  }
  const auto lists = made.outbox_rows;
  create();
  end_batch();
  CHECK(made.fresh);
  CHECK(made.outbox_rows == lists);
  CHECK(conv().start == message_seq{7});
  CHECK(conv().head == message_seq{7});
  CHECK(conv().last_id == last_id);
  CHECK(conv().ordinal == 0);
  CHECK(conv().reachable == 0);
  CHECK(work(works()).as<membership_row>()->version
        == message_seq{7}); // higher than the seq of the deletion
  CHECK_FALSE(work(works()).as<membership_row>()->gone);
  CHECK_FALSE(row<former_row>(keys.former(group)));
  // Late commands for the old messages find nothing.
  CHECK(run(edit_message{group, ann, message_seq{1}, "{}", next(), "e2"}).error
        == errc::message_not_found);
  CHECK_FALSE(run(finish_unpushed{group, message_seq{5}}).fresh);
  // The idempotency keys of the deleted conversation can be used again.
  const auto said = say("one");
  CHECK(said.fresh);
  CHECK(test::position_in(said).seq == message_seq{8});
  // Leaving must get a higher membership version than the group's creation, or
  // Bob's shard would ignore the update as outdated.
  const auto gone = run(remove_group_members{group, bob, {bob}, next()});
  CHECK(test::position_in(gone).seq == message_seq{9});
  CHECK(work(works()).as<membership_row>()->version == message_seq{9});
}

TEST_CASE("a direct conversation can be deleted and begun again") {
  const user_id cat{"cat"};
  const auto direct = direct_conv_id(ann, cat);
  test::machine_fixture shard{shard_of(direct)};
  const auto create = [&](const user_id& who) {
    return shard.run(
      create_conversation{direct, conv_kind::direct, who, "", {who}, 7});
  };
  const auto say = [&](const user_id& who, const char* cid) {
    const auto id = snowflake::make(snowflake::epoch_ms + 1, node_id{1}, 0);
    return shard.run(append_message{direct, who, cid, "{}", {}, id});
  };
  create(ann);
  CHECK(test::members_in(say(ann, "1")) == std::vector{ann, cat});
  CHECK(shard.run(delete_conversation{direct, bot, true}).outbox_rows == 2);
  CHECK(create(cat).fresh);
  const auto said = say(cat, "1");
  // The conversation was deleted at seq 2, and created again at seq 3.
  CHECK(test::position_in(said).seq == message_seq{4});
  CHECK(test::members_in(said) == std::vector{ann, cat});
}

} // namespace apply_deletion_test
