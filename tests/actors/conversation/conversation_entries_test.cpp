// Tests which users are notified of conversation events other than messages,
// such as edits and membership changes.
#include "net/protocol/frame_codec.hpp"
#include "tests/fixtures/actors/fake_node.hpp"

#include <doctest/doctest.h>

#include <algorithm>

namespace conversation_entries_test {

using namespace caucus;
using namespace caucus::test;

namespace {

const conv_id room{"g:club"};
using names_list = std::vector<std::string>;

/// Ann owns the group and Bob is a member. Cat and Dan are not members.
struct in_a_club : fake_node {
  in_a_club() {
    for (const auto* name : {"ann", "bob", "cat", "dan"})
      disk->add_user(name);
    disk->add_group(room.value(), {"ann", "bob"});
    ask_conv("ann", room, message(room, "c1"));
    forget();
  }

  frame::entry_made made(const std::string& user, frame::op op) {
    const auto response = ask_conv(user, room, std::move(op));
    REQUIRE(error_of(response) == errc::none);
    return get<frame::entry_made>(*response);
  }

  /// Returns the JSON of the event of this kind. There must be exactly one.
  std::string text_of(const std::string& kind) {
    const auto found = events(kind);
    REQUIRE(found.size() == 1);
    return *found[0].content.outgoing.frame;
  }

  /// The users who get events of this kind, once for each event.
  names_list told(const std::string& kind) {
    names_list all;
    for (const auto& frame : events(kind))
      for (auto& name : names(*frame.users))
        all.push_back(std::move(name));
    std::sort(all.begin(), all.end());
    return all;
  }
};

bool has(const std::string& text, const std::string& part) {
  return text.find(part) != std::string::npos;
}

} // namespace

TEST_CASE_FIXTURE(in_a_club,
                  "an edit is reported with its new body and its own seq") {
  const auto done
    = made("ann", frame::msg_edit{room, message_seq{1}, R"({"b":2})"});
  CHECK(done.seq == message_seq{2});
  CHECK(done.id.value() > 1001);
  const auto text = text_of("message.edited");
  CHECK(has(text, R"("seq":2)"));
  CHECK(has(text, R"("target":1,"body":{"b":2})"));
  CHECK(told("message.edited") == names_list{"ann", "bob"});
  const auto how = events("message.edited")[0].content.outgoing;
  CHECK(how.kind == net::traffic::message);
  CHECK(how.seq == message_seq{2});
  const auto next = ask_conv("ann", room, message(room, "c2"));
  CHECK(get<frame::msg_sent>(*next).seq == message_seq{3});
}

TEST_CASE_FIXTURE(
  in_a_club,
  "a change without effect is answered, but not reported to members") {
  const auto done = made("ann", frame::msg_edit{room, message_seq{1}, "{}"});
  CHECK(done.seq == message_seq{0});
  CHECK(heard->empty());
}

TEST_CASE_FIXTURE(in_a_club,
                  "an error of the store is returned to the caller") {
  CHECK(
    error_of(ask_conv("ann", room, frame::msg_edit{room, message_seq{9}, "{}"}))
    == errc::message_not_found);
  CHECK(heard->empty());
}

TEST_CASE_FIXTURE(in_a_club,
                  "deletions and reactions are reported to members") {
  made("bob", frame::msg_react{room, message_seq{1}, "+1"});
  CHECK(has(text_of("message.reaction"),
            R"("target":1,"reaction":"+1","on":true)"));
  made("ann", frame::msg_delete{room, message_seq{1}});
  CHECK(has(text_of("message.deleted"), R"("target":1})"));
}

TEST_CASE_FIXTURE(in_a_club, "all members are notified of a pin") {
  CHECK(made("ann", frame::msg_pin{room, message_seq{1}}).seq
        == message_seq{2});
  CHECK(has(text_of("message.pinned"), R"("target":1,"on":true)"));
  CHECK(told("message.pinned") == names_list{"ann", "bob"});
  const auto logged = disk->logged<pin_message>();
  REQUIRE(logged.size() == 1);
  CHECK(logged[0].from == user_id{"ann"});
  CHECK(logged[0].target == message_seq{1});
}

TEST_CASE_FIXTURE(in_a_club,
                  "entries and messages keep the order of the calls") {
  script->hold = true;
  auto ann = new_client();
  const auto call = [&](const char* label, frame::op op) {
    tell(ann, std::string{label},
         conv_call{room, user_id{"ann"}, connection_id{1}, std::move(op)});
  };
  call("1", message(room, "c2"));
  call("2", frame::msg_edit{room, message_seq{1}, R"({"b":2})"});
  call("3", message(room, "c3"));
  run();
  CHECK(heard->empty());
  commit();
  REQUIRE(heard->size() == 3);
  for (std::size_t i = 0; i < 3; ++i)
    CHECK((*heard)[i].content.outgoing.seq == message_seq{i + 2});
}

TEST_CASE_FIXTURE(
  in_a_club, "a new member is notified of the group before any later entry") {
  made("ann", frame::conv_add{room, {user_id{"dan"}, user_id{"cat"}}});
  REQUIRE(heard->size() == 2);
  CHECK(told("conv.added") == names_list{"cat", "dan"});
  CHECK(has(text_of("conv.added"), R"("members":["ann","bob","cat","dan"])"));
  CHECK(told("conv.member_added") == names_list{"ann", "bob", "cat", "dan"});
  CHECK(has(text_of("conv.member_added"), R"("members":["cat","dan"])"));
  forget();
  ask_conv("cat", room, message(room, "c1"));
  CHECK(told("message") == names_list{"ann", "bob", "cat", "dan"});
}

TEST_CASE_FIXTURE(in_a_club, "the cached members are the rows on disk") {
  const user_id bob{"bob"};
  const user_id cat{"cat"};
  const std::pair<const char*, frame::op> steps[] = {
    {"ann", frame::conv_update{room, {}, true}},
    {"cat", frame::conv_join{room}},
    {"bob", frame::mark_delivered{room, message_seq{2}}},
    {"cat", message(room, "c1")},
    {"bob", frame::mark_read{room, message_seq{99}}},
    {"ann", frame::conv_roles{room, {cat}, member_role::owner}},
    {"cat", frame::conv_remove{room, {user_id{"ann"}, bob}}},
    {"cat", frame::conv_leave{room}},
    {"shop", frame::conv_add{room, {cat}}}, // Cat becomes the owner
  };
  for (const auto& [user, op] : steps) {
    CAPTURE(declaration_of(op).name);
    conv_call step{room, user_id{user}, {}, op};
    step.privileged = step.user.value() == "shop";
    REQUIRE(error_of(ask<frame::reply>(services->actors.router, step))
            == errc::none);
    const auto page = ask<frame::reply>(
      services->actors.router, conv_call{.conv = room,
                                         .user = bob,
                                         .connection = {},
                                         .op = frame::conv_members{room, {}, 0},
                                         .privileged = true});
    std::vector<member_row> cached;
    for (const auto& row : get<frame::member_page>(*page).members)
      cached.push_back(row.member);
    CHECK(cached == disk->conversation(room).members);
    advance(limits::mark_pause_max);
  }
  CHECK(disk->conversation_reads == 1);
}

TEST_CASE_FIXTURE(in_a_club, "an event matches the stored entry") {
  made("bob", frame::msg_react{room, message_seq{1}, "+1"});
  made("ann", frame::msg_pin{room, message_seq{1}});
  made("ann", frame::conv_update{room, "new", {}});
  made("ann", frame::conv_roles{room, {user_id{"bob"}}, member_role::admin});
  made("ann", frame::conv_remove{room, {user_id{"bob"}}});
  // Copy the conversation's history first, because deleting the message also
  // clears the stored reaction.
  auto stored = disk->entries(room);
  made("ann", frame::msg_delete{room, message_seq{1}});
  stored.push_back(disk->entries(room).back());
  REQUIRE(heard->back().content.outgoing.seq == stored.back().seq);
  for (const auto& event : *heard) {
    const auto& sent = event.content.outgoing;
    CHECK(*sent.frame
          == net::encode_event(room, stored.at(sent.seq.value() - 1)));
  }
}

TEST_CASE_FIXTURE(in_a_club, "unknown users cannot be added") {
  CHECK(error_of(ask_conv("ann", room, frame::conv_add{room, {user_id{"eve"}}}))
        == errc::user_not_found);
  CHECK(disk->logged<add_group_members>().empty());
}

TEST_CASE_FIXTURE(in_a_club,
                  "a removed member is notified, and gets no later events") {
  made("ann", frame::conv_remove{room, {user_id{"bob"}}});
  CHECK(told("conv.member_removed") == names_list{"ann", "bob"});
  forget();
  ask_conv("ann", room, message(room, "c2"));
  CHECK(told("message") == names_list{"ann"});
  CHECK(error_of(ask_conv("bob", room, message(room, "c1")))
        == errc::conv_not_found);
}

TEST_CASE_FIXTURE(
  in_a_club,
  "any user may join a public group, but has no other access before joining") {
  made("ann", frame::conv_update{room, {}, true});
  forget();
  CHECK(error_of(ask_conv("cat", room, frame::conv_info{room}))
        == errc::conv_not_found);
  CHECK(error_of(ask_conv("cat", room, frame::conv_leave{room}))
        == errc::conv_not_found);
  CHECK(made("cat", frame::conv_join{room}).seq == message_seq{3});
  const auto asked = disk->logged<add_group_members>();
  REQUIRE(asked.size() == 1);
  CHECK(asked[0].users == std::vector{user_id{"cat"}});
  // The group is in Cat's conversation list before she gets the response.
  CHECK(disk->membership(user_id{"cat"}, room).value().version
        == message_seq{3});
  CHECK(made("cat", frame::conv_leave{room}).seq == message_seq{4});
  CHECK(told("conv.member_removed") == names_list{"ann", "bob", "cat"});
}

TEST_CASE_FIXTURE(in_a_club,
                  "changes of roles and titles are reported to all members") {
  made("ann", frame::conv_roles{room, {user_id{"bob"}}, member_role::admin});
  CHECK(has(text_of("conv.updated"), R"("role":"admin","members":["bob"])"));
  forget();
  made("ann", frame::conv_update{room, "new", {}});
  CHECK(has(text_of("conv.updated"), R"("title":"new","open":false)"));
  forget();
  made("ann", frame::conv_update{room, {}, true});
  CHECK(has(text_of("conv.updated"), R"("title":"new","open":true)"));
  const auto page = ask_conv("ann", room, frame::conv_members{room, {}, 0});
  const auto& rows = get<frame::member_page>(*page).members;
  REQUIRE(rows.size() == 2);
  CHECK(rows[0].member.role == member_role::owner);
  CHECK(rows[1].member.role == member_role::admin);
}

TEST_CASE_FIXTURE(in_a_club,
                  "information about a conversation is read from disk") {
  const auto response = ask_conv("ann", room, frame::conv_info{room});
  REQUIRE(error_of(response) == errc::none);
  CHECK(get<frame::conv_summary>(*response).conv.conv == room);
}

TEST_CASE_FIXTURE(in_a_club,
                  "an entry with an unknown outcome is not reported") {
  script->error = errc::timeout;
  CHECK(error_of(ask_conv("ann", room,
                          frame::msg_edit{room, message_seq{1}, R"({"b":2})"}))
        == errc::timeout);
  script->error = errc::none;
  CHECK(heard->empty());
  CHECK(made("ann", frame::msg_edit{room, message_seq{1}, R"({"b":2})"}).seq
        == message_seq{2});
}

} // namespace conversation_entries_test
