// Tests what services (backends with an API key) and admins may do in
// conversations of which they are not members, and groups that a backend has
// created.
#include "model/limits.hpp"
#include "model/snowflake.hpp"
#include "tests/fixtures/map_rows.hpp"
#include "tests/fixtures/results.hpp"

#include <doctest/doctest.h>

#include <string>

namespace apply_privileged_test {

using namespace caucus;
using namespace caucus::storage;

namespace {

const user_id ann{"ann"};
const user_id bob{"bob"};
const user_id cat{"cat"};
const user_id shop{"shop"}; // a service account that is in no conversation
using user_ids = std::vector<user_id>;

struct conversation : test::machine_fixture {
  explicit conversation(conv_id id)
    : machine_fixture(shard_of(id)), conv(std::move(id)) {}

  message_id next() {
    return snowflake::make(snowflake::epoch_ms + ++last, node_id{1}, 0);
  }

  /// Runs a command as the backend `shop`. If `privileged` is false, the
  /// command lacks a backend's permissions.
  template <class Command>
  apply_result act(Command command, bool privileged = true) {
    command.conv = conv;
    if (command.from.value().empty())
      command.from = shop;
    command.privileged = privileged;
    if constexpr (requires { command.id; })
      command.id = next();
    return run(command);
  }

  apply_result write(const user_id& from, const std::string& cid,
                     bool privileged = true) {
    return act(append_message{.from = from, .cid = cid, .body = "{}"},
               privileged);
  }

  apply_result change(user_ids users, bool add, const user_id& from = shop) {
    return add ? act(add_group_members{.from = from, .users = users})
               : act(remove_group_members{.from = from, .users = users});
  }

  conversation_row row_now() {
    return row<conversation_row>(keys.conversation(conv)).value();
  }
  std::optional<member_row> member(const user_id& user) {
    return row<member_row>(keys.member(conv, user.value()));
  }

  conv_id conv;
  unix_ms last = 1000;
};

/// A group with the owner Ann and the member Bob.
struct owned : conversation {
  owned() : conversation(conv_id{"g:1"}) {
    run(create_conversation{conv, conv_kind::group, ann, "", {ann, bob}, 7});
  }
};

/// A group that a backend has created with an id of its choice.
struct named : conversation {
  named() : conversation(conv_id{"a:order-1"}) {
    const auto made = run(create_conversation{.conv = conv,
                                              .creator = shop,
                                              .title = "Order",
                                              .members = {ann, bob},
                                              .now_ms = 7,
                                              .data = R"({"n":1})",
                                              .privileged = true});
    REQUIRE(made.fresh);
    CHECK(made.outbox_rows == 2);
  }
};

} // namespace

TEST_CASE_FIXTURE(owned, "a service writes as anybody, member or not") {
  CHECK(write(shop, "c1", false).error == errc::conv_not_found);
  const auto own = write(shop, "c1");
  CHECK(own.fresh);
  CHECK(test::position_in(own).seq == message_seq{1});
  CHECK_FALSE(member(shop));
  CHECK(row_now().member_count == 2);
  CHECK(row_now().ordinal == 1);
  CHECK(test::position_in(write(shop, "c1")).seq
        == test::position_in(own).seq); // a retry
  CHECK_FALSE(write(shop, "c1").fresh);
  CHECK(test::position_in(write(bob, "c1")).seq == message_seq{2});
  CHECK(member(bob)->last_sent == message_seq{2});
  // The first message is still unread.
  CHECK(member(bob)->read == message_seq{});
  CHECK(member(ann)->read == message_seq{});
}

TEST_CASE_FIXTURE(owned, "a service may do what an owner may do") {
  write(bob, "c1");
  const message_seq first{1};
  CHECK(act(react_message{.target = first, .text = "+1"}).fresh);
  CHECK(act(pin_message{.target = first}).fresh);
  CHECK(act(update_conversation{.title = "new"}).fresh);
  CHECK(act(set_roles{.users = {bob}, .role = member_role::admin}).fresh);
  CHECK(test::members_in(change({cat}, true)) == user_ids{cat});
  CHECK(test::changes_in(change({cat}, false)).removed == user_ids{cat});
  // An owner cannot change what others have written, but can delete it.
  CHECK(act(edit_message{.target = first, .body = "{\"a\":1}"}).error
        == errc::forbidden);
  CHECK(act(delete_message{.target = first}).fresh);
}

TEST_CASE_FIXTURE(
  owned, "without its privilege, a service is treated as a non-member") {
  write(bob, "c1");
  const auto rejected = [this](auto command) {
    return act(std::move(command), false).error == errc::conv_not_found;
  };
  const message_seq first{1};
  CHECK(rejected(react_message{.target = first, .text = "+1"}));
  CHECK(rejected(pin_message{.target = first}));
  CHECK(rejected(delete_message{.target = first}));
  CHECK(rejected(update_conversation{.title = "new"}));
  CHECK(rejected(set_roles{.users = {bob}, .role = member_role::admin}));
  CHECK(rejected(add_group_members{.users = {cat}}));
  CHECK(rejected(remove_group_members{.users = {bob}}));
  CHECK(row_now().head == message_seq{1});
}

TEST_CASE_FIXTURE(owned, "a service can remove the last owner, who cannot "
                         "leave, and nobody inherits the group") {
  CHECK(change({ann}, false, ann).error == errc::conflict);
  CHECK(change({ann}, false).fresh);
  CHECK(row_now().owner_count == 0);
  CHECK(change({cat}, true).fresh);
  CHECK(member(cat)->role == member_role::member);
  CHECK(act(set_roles{.users = {cat}, .role = member_role::owner}).fresh);
  CHECK(row_now().owner_count == 1);
}

TEST_CASE_FIXTURE(named, "a backend's group has no owner") {
  CHECK(row_now().owner_count == 0);
  CHECK(row_now().member_count == 2);
  CHECK(row_now().data == R"({"n":1})");
  CHECK_FALSE(member(shop));
  CHECK(member(ann)->role == member_role::member);
  CHECK(change({ann, bob}, false).fresh);
  CHECK(change({cat}, true).fresh); // the first member of an empty group
  CHECK(member(cat)->role == member_role::member);
  CHECK(run(set_roles{conv, cat, {cat}, member_role::owner, next()}).error
        == errc::forbidden);
}

TEST_CASE("a backend's group may begin without members") {
  conversation empty{conv_id{"a:1"}};
  create_conversation command{.conv = empty.conv, .creator = shop};
  CHECK(empty.run(command).error == errc::bad_request);
  command.privileged = true;
  CHECK(empty.run(command).fresh);
  CHECK(empty.row_now().member_count == 0);
  CHECK(empty.run(command) == apply_result{}); // a retry
  command.kind = conv_kind::direct;
  CHECK(empty.run(command).error == errc::bad_request);
}

TEST_CASE_FIXTURE(named, "a data update is an entry with the complete data") {
  const update_conversation change{.data = R"({"n":2})"};
  CHECK(test::position_in(act(change)).seq == message_seq{1});
  CHECK(act(change) == apply_result{});
  CHECK(row_now().data == R"({"n":2})");
  CHECK(row_now().title == "Order");
  const auto entry
    = row<conv_entry>(keys.message(conv, message_seq{1})).value();
  CHECK(get<settings_entry>(entry.content)
        == settings_entry{"Order", false, R"({"n":2})"});
}

TEST_CASE("a service's message shows a direct conversation to both users") {
  conversation pair{direct_conv_id(ann, bob)};
  pair.run(
    create_conversation{pair.conv, conv_kind::direct, ann, "", {ann}, 7});
  CHECK(pair.write(shop, "c1", false).error == errc::conv_not_found);
  CHECK(pair.row_now().unannounced);
  const auto first = pair.write(shop, "c1");
  CHECK(test::members_in(first) == user_ids{bob});
  CHECK(first.outbox_rows == 2);
  CHECK_FALSE(pair.row_now().unannounced);
  CHECK(pair.member(bob));
  CHECK_FALSE(pair.member(shop));
}

} // namespace apply_privileged_test
