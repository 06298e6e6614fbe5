// Tests that non-members learn nothing about a conversation. They may only join
// a public group whose id they know.
#include "tests/fixtures/actors/fake_node.hpp"

#include <doctest/doctest.h>

namespace conversation_joining_test {

using namespace caucus;
using namespace caucus::test;

namespace {

const conv_id tea{"g:tea"};
const conv_id named{"a:order-1"}; // anybody can guess this id
const conv_id nowhere{"g:nowhere"};
const conv_id pair{"d:ann:bob"};

using names_list = std::vector<std::string>;

struct with_joining : fake_node {
  with_joining() {
    for (const auto* name : {"ann", "bob", "eve"})
      disk->add_user(name);
    for (const auto& conv : {tea, named})
      disk->add_group(conv.value(), {"ann", "bob"});
    ask_conv(
      "ann", pair,
      frame::conv_create{conv_kind::direct, {user_id{"bob"}}, "", false});
    forget();
  }

  void open(const conv_id& conv) {
    disk->apply(
      update_conversation{.conv = conv, .open = true, .privileged = true});
  }

  /// Returns the error code and its text.
  std::string rejection(const std::string& user, const conv_id& conv,
                        frame::op op) {
    const auto response = ask_conv(user, conv, std::move(op));
    return response
             ? "done"
             : to_string(to_errc(response.error())) + text_of(response.error());
  }

  /// The users who got events of this kind.
  names_list told(const std::string& kind) {
    names_list all;
    for (const auto& frame : events(kind))
      for (auto& name : names(*frame.users))
        all.push_back(std::move(name));
    return all;
  }
};

/// Every command that a client can send to a conversation.
std::vector<frame::op> everything(const conv_id& conv) {
  const user_id eve{"eve"};
  constexpr message_seq first{1};
  return {
    message(conv, "c1"),
    frame::msg_edit{conv, first, "{}"},
    frame::msg_delete{conv, first},
    frame::msg_react{conv, first, "+1"},
    frame::msg_pin{conv, first},
    frame::msg_history{conv, {}, {}, 0, {}, true},
    frame::msg_get{conv, {message_seq{1}}},
    frame::conv_pins{conv},
    frame::mark_read{conv, first},
    frame::mark_delivered{conv, first},
    frame::typing_set{conv, true},
    frame::conv_members{conv, {}, 0},
    frame::conv_info{conv},
    frame::conv_join{conv},
    frame::conv_leave{conv},
    frame::conv_add{conv, {eve}},
    frame::conv_remove{conv, {eve}},
    frame::conv_add{conv, {user_id{"nobody"}}},
    frame::conv_update{conv, "title", true},
    frame::conv_roles{conv, {eve}, member_role::owner},
    frame::presence_watch{{}, conv},
    frame::conv_delete{conv},
    frame::msg_import{conv, {{.from = eve, .cid = "c1", .body = "{}"}}},
  };
}

} // namespace

TEST_CASE_FIXTURE(
  with_joining,
  "a non-member gets the same errors whether a conversation exists or not") {
  const auto commands = disk->log.size();
  for (std::size_t i = 0; i < everything(tea).size(); ++i) {
    CAPTURE(i);
    const auto none = rejection("eve", nowhere, everything(nowhere)[i]);
    CHECK(none == "conv_not_found");
    CHECK(rejection("eve", tea, everything(tea)[i]) == none);
    CHECK(rejection("eve", named, everything(named)[i]) == none);
    CHECK(rejection("eve", pair, everything(pair)[i]) == none);
  }
  CHECK(disk->log.size() == commands); // no request reached the Raft log
  CHECK(heard->empty());
}

TEST_CASE_FIXTURE(with_joining,
                  "a former member is treated like any non-member") {
  CHECK(rejection("bob", tea, frame::conv_leave{tea}) == "done");
  CHECK(rejection("bob", tea, frame::conv_leave{tea}) == "conv_not_found");
  CHECK(rejection("bob", tea, frame::conv_join{tea}) == "conv_not_found");
}

TEST_CASE_FIXTURE(
  with_joining,
  "a public group can be joined by its id if the id is a secret") {
  open(tea);
  open(named);
  CHECK(rejection("eve", tea, frame::conv_info{tea}) == "conv_not_found");
  CHECK(rejection("eve", tea, frame::conv_join{tea}) == "done");
  CHECK(rejection("eve", tea, frame::conv_info{tea}) == "done");
  CHECK(rejection("eve", named, frame::conv_join{named}) == "conv_not_found");
  // The group's members can still add users.
  CHECK(rejection("bob", named, frame::conv_add{named, {user_id{"eve"}}})
        == "done");
  CHECK(rejection("eve", named, message(named, "c1")) == "done");
}

TEST_CASE_FIXTURE(
  with_joining,
  "a direct conversation appears for the other user with the first message") {
  CHECK(rejection("ann", pair, frame::typing_set{pair, true}) == "done");
  for (const auto& op : {frame::op{frame::conv_info{pair}},
                         frame::op{frame::conv_members{pair, {}, 0}}})
    CHECK(rejection("bob", pair, op) == "conv_not_found");
  // Only Ann gets her typing event, because Bob cannot see the conversation
  // before its first message.
  CHECK(told("typing") == names_list{"ann"});
  CHECK(heard->size() == 1);
  CHECK_FALSE(disk->membership(user_id{"bob"}, pair));
  forget();
  CHECK(rejection("ann", pair, message(pair, "c1")) == "done");
  CHECK(told("conv.added") == names_list{"bob"});
  CHECK(told("message") == names_list{"ann", "bob"});
  CHECK((*heard)[0].users->size() == 1); // `conv.added` is sent first
  forget();
  CHECK(rejection("bob", pair, message(pair, "c1")) == "done");
  CHECK(told("conv.added").empty());
}

TEST_CASE_FIXTURE(with_joining,
                  "the other user may write first in a direct conversation") {
  CHECK(rejection("bob", pair, message(pair, "c1")) == "done");
  CHECK(told("message") == names_list{"ann", "bob"});
  CHECK(rejection("eve", pair, message(pair, "c1")) == "conv_not_found");
}

TEST_CASE_FIXTURE(
  with_joining,
  "the user who creates a direct conversation sees both members") {
  const auto response = ask_conv("ann", pair, frame::conv_members{pair, {}, 0});
  REQUIRE(response);
  const auto& page = get<frame::member_page>(*response);
  REQUIRE(page.members.size() == 2);
  CHECK(page.members[0].member.user == user_id{"ann"});
  CHECK(page.members[1].member.user == user_id{"bob"});
}

} // namespace conversation_joining_test
