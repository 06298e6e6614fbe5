// Tests the JSON of conversation changes other than messages, such as edits and
// new members.
#include "model/limits.hpp"
#include "model/snowflake.hpp"
#include "tests/net/protocol/decoded.hpp"

#include <doctest/doctest.h>
#include <nlohmann/json.hpp>

#include <string>

namespace caucus::net::entry_codec_test {

using test::bad;
using test::good;

namespace {

using nlohmann::json;

const conv_id group{"g:1"};
constexpr unix_ms when = snowflake::epoch_ms + 123'456;
constexpr unix_ms later = when + 1000;

message_id id_at(unix_ms at) {
  return snowflake::make(at, node_id{3}, 1);
}

/// Returns a conversation entry's JSON in a history response. Checks that the
/// live event has the same fields.
json shown(const entry_content& content) {
  const conv_entry message{message_seq{5}, id_at(when), user_id{"ann"},
                           content};
  const auto event
    = json::parse(encode_event(frame::entry_event{group, message}));
  auto page = json::parse(
    encode_reply(7, frame::history_page{group, {message}, false}));
  auto row = page["ok"]["messages"][0];
  if (message.is_message())
    row["ev"] = "message";
  CHECK(row == event);
  return event;
}

json base(const char* name) {
  return {{"ev", name}, {"conv", "g:1"},
          {"seq", 5},   {"id", std::to_string(id_at(when).value())},
          {"ts", when}, {"from", "ann"}};
}

} // namespace

TEST_CASE("an edit has a body, a deletion does not") {
  const auto edit = good<frame::msg_edit>(
    R"({"op":"msg.edit","conv":"g:1","seq":3,"body":{"t":1}})");
  CHECK(edit.conv == group);
  CHECK(edit.seq == message_seq{3});
  CHECK(edit.body == R"({"t":1})");
  const auto gone
    = good<frame::msg_delete>(R"({"op":"msg.delete","conv":"g:1","seq":3})");
  CHECK(gone.seq == message_seq{3});
  CHECK(bad(R"({"op":"msg.delete","conv":"g:1","seq":3,"body":{"t":1}})")
        == errc::bad_request);
  CHECK(bad(R"({"op":"msg.edit","conv":"g:1","seq":3})") == errc::bad_request);
  CHECK(bad(R"({"op":"msg.edit","conv":"g:1","seq":0,"body":{}})")
        == errc::bad_request);
  CHECK(bad(R"({"op":"msg.delete","conv":"g:1"})") == errc::bad_request);
  const auto large = std::string(limits::body_bytes_max, 'x');
  CHECK(bad(R"({"op":"msg.edit","conv":"g:1","seq":3,"body":{"t":")" + large
            + "\"}}")
        == errc::too_large);
}

TEST_CASE("a reaction is added unless `on` is false") {
  CHECK(good<frame::msg_react>(
          R"({"op":"msg.react","conv":"g:1","seq":3,"reaction":"👍"})")
          .on);
  const auto off = good<frame::msg_react>(
    R"({"op":"msg.react","conv":"g:1","seq":3,"reaction":"+1","on":false})");
  CHECK(off.text == "+1");
  CHECK_FALSE(off.on);
  CHECK(bad(R"({"op":"msg.react","conv":"g:1","seq":3,"reaction":""})")
        == errc::bad_request);
  CHECK(bad(R"({"op":"msg.react","conv":"g:1","seq":3,"reaction":"\n"})")
        == errc::bad_request);
  CHECK(bad(R"({"op":"msg.react","conv":"g:1","seq":3,"reaction":")"
            + std::string(limits::reaction_bytes_max + 1, 'x') + "\"}")
        == errc::bad_request);
}

TEST_CASE("users can join, leave, be added and be removed") {
  CHECK(good<frame::conv_join>(R"({"op":"conv.join","conv":"g:1"})").conv
        == group);
  CHECK(good<frame::conv_leave>(R"({"op":"conv.leave","conv":"g:1"})").conv
        == group);
  const auto adds = good<frame::conv_add>(
    R"({"op":"conv.add","conv":"g:1","members":["bob","cat"]})");
  CHECK(adds.members.size() == 2);
  const auto removes = good<frame::conv_remove>(
    R"({"op":"conv.remove","conv":"g:1","members":["bob"]})");
  CHECK(removes.members.size() == 1);
  CHECK(bad(R"({"op":"conv.add","conv":"g:1","members":[]})")
        == errc::bad_request);
  CHECK(bad(R"({"op":"conv.remove","conv":"g:1"})") == errc::bad_request);
  std::string many;
  for (std::size_t i = 0; i <= limits::member_change_max; ++i)
    many += (i == 0 ? "\"u" : ",\"u") + std::to_string(i) + '"';
  CHECK(bad(R"({"op":"conv.add","conv":"g:1","members":[)" + many + "]}")
        == errc::bad_request);
}

TEST_CASE("an update changes either the group or roles") {
  const auto group_of = good<frame::conv_update>(
    R"({"op":"conv.update","conv":"g:1","title":"","open":true})");
  CHECK(group_of.title == "");
  CHECK(group_of.open == true);
  const auto title = good<frame::conv_update>(
    R"({"op":"conv.update","conv":"g:1","title":"t"})");
  CHECK_FALSE(title.open);
  const auto roles = good<frame::conv_roles>(
    R"({"op":"conv.update","conv":"g:1","members":["bob"],"role":"admin"})");
  CHECK(roles.role == member_role::admin);
  CHECK(roles.members == std::vector{user_id{"bob"}});
  CHECK(bad(R"({"op":"conv.update","conv":"g:1"})") == errc::bad_request);
  CHECK(bad(R"({"op":"conv.update","conv":"g:1","role":"admin"})")
        == errc::bad_request);
  CHECK(bad(R"({"op":"conv.update","conv":"g:1","members":["b"],"role":"x"})")
        == errc::bad_request);
  CHECK(bad(R"({"op":"conv.update","conv":"g:1","members":["b"],
               "role":"admin","open":true})")
        == errc::bad_request);
  CHECK(good<frame::conv_create>(
          R"({"op":"conv.create","kind":"group","open":true})")
          .open);
  CHECK(good<frame::conv_info>(R"({"op":"conv.info","conv":"g:1"})").conv
        == group);
}

TEST_CASE(
  "a message shows whether it was edited or deleted, and its reactions") {
  message_entry message{"c1", R"({"t":1})"};
  auto want = base("message");
  want["cid"] = "c1";
  want["body"] = {{"t", 1}};
  CHECK(shown(message) == want);
  message.edited_ms = later;
  message.reactions = {{"+1", {user_id{"bob"}, user_id{"cat"}}}};
  want["edited"] = later;
  want["reactions"] = {{"+1", {"bob", "cat"}}};
  CHECK(shown(message) == want);
  want.erase("body");
  want.erase("edited");
  want.erase("reactions");
  want["deleted"] = later;
  CHECK(shown(tombstone_entry{"c1", false, later}) == want);
}

TEST_CASE("changes of a message name their target") {
  edit_entry edit{message_seq{3}};
  auto want = base("message.edited");
  want["target"] = 3;
  // An edit has no body if its message has been deleted.
  CHECK(shown(edit) == want);
  edit.body = R"({"t":2})";
  want["body"] = {{"t", 2}};
  CHECK(shown(edit) == want);
  const deletion_entry gone{message_seq{3}};
  want = base("message.deleted");
  want["target"] = 3;
  CHECK(shown(gone) == want);
  const reaction_entry reaction{message_seq{3}, "+1", true};
  want = base("message.reaction");
  want.update(json{{"target", 3}, {"reaction", "+1"}, {"on", true}});
  CHECK(shown(reaction) == want);
}

TEST_CASE("changes of a group name the users and the new values") {
  const std::vector users{user_id{"bob"}};
  auto want = base("conv.member_added");
  want["members"] = {"bob"};
  CHECK(shown(members_added_entry{users}) == want);
  want["ev"] = "conv.member_removed";
  CHECK(shown(members_removed_entry{users}) == want);
  want["ev"] = "conv.updated";
  want["role"] = "owner";
  CHECK(shown(roles_entry{users, member_role::owner}) == want);
  const settings_entry update{"T"};
  want = base("conv.updated");
  want.update(json{{"title", "T"}, {"open", false}});
  CHECK(shown(update) == want);
}

TEST_CASE("the answers to changes have the documented fields") {
  const auto of = [](const frame::reply& reply) {
    return json::parse(encode_reply(7, reply))["ok"];
  };
  CHECK(of(frame::entry_made{group, message_seq{5}, id_at(when)})
        == json{{"conv", "g:1"},
                {"changed", true},
                {"seq", 5},
                {"id", std::to_string(id_at(when).value())},
                {"ts", when}});
  CHECK(of(frame::entry_made{group, {}, {}})
        == json{{"conv", "g:1"}, {"changed", false}});
  frame::conv_summary row;
  row.conv.conv = group;
  row.conv.open = true;
  row.role = member_role::admin;
  CHECK(of(row)["open"] == true);
  CHECK(of(row)["role"] == "admin");
  frame::sync_page page;
  page.gone = {group};
  CHECK(of(page)["gone"] == json{"g:1"});
}

TEST_CASE("a reaction that rc.1 has stored with whitespace can be removed") {
  const std::string react
    = R"({"op":"msg.react","conv":"g:1","seq":1,"reaction":"a\u2800","on":)";
  CHECK(good<frame::msg_react>(react + "true}").text == "a");
  CHECK(good<frame::msg_react>(react + "false}").text == "a\u2800");
}

} // namespace caucus::net::entry_codec_test
