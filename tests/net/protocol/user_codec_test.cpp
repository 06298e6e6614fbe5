// Tests commands and responses for presence, contacts and notifications.
#include "model/limits.hpp"
#include "tests/net/protocol/decoded.hpp"

#include <doctest/doctest.h>
#include <nlohmann/json.hpp>

#include <string>

namespace caucus::net::user_codec_test {

using test::bad;
using test::good;

namespace {

using nlohmann::json;

json encoded(const frame::reply& reply) {
  return json::parse(encode_reply(7, reply))["ok"];
}

std::string watch(std::size_t count) {
  json users = json::array();
  for (std::size_t i = 0; i < count; ++i)
    users.push_back("u" + std::to_string(i));
  return json{{"op", "presence.watch"}, {"users", users}}.dump();
}

const frame::presence_row bob{user_id{"bob"}, presence_status::away, 5};
const json bob_json{{"user", "bob"}, {"status", "away"}, {"last_seen", 5}};

} // namespace

TEST_CASE("a contact is identified by its user name") {
  const auto add
    = good<frame::contact_add>(R"({"op":"contact.add","user":"bob"})");
  CHECK(add.user == user_id{"bob"});
  CHECK(
    good<frame::contact_remove>(R"({"op":"contact.remove","user":"bob"})").user
    == add.user);
  for (const auto* op : {"contact.add", "contact.remove"})
    for (const auto* fields :
         {"", R"(,"user":"")", R"(,"user":7)", R"(,"user":"Not A Name")"})
      CHECK(bad(R"({"op":")" + std::string{op} + '"' + fields + '}')
            == errc::bad_request);
}

TEST_CASE("contacts are listed in pages") {
  auto list = good<frame::contact_list>(R"({"op":"contact.list"})");
  CHECK(list.after.empty());
  CHECK(list.limit == 0);
  list = good<frame::contact_list>(
    R"({"op":"contact.list","after":"bob","limit":100000})");
  CHECK(list.after == "bob");
  CHECK(list.limit == limits::list_page_max);
}

TEST_CASE("watching needs a list of users; unwatching can also mean all") {
  auto op = good<frame::presence_watch>(watch(limits::watches_max));
  CHECK(op.users.size() == limits::watches_max);
  auto off = good<frame::presence_unwatch>(R"({"op":"presence.unwatch"})");
  CHECK(off.users.empty());
  off = good<frame::presence_unwatch>(
    R"({"op":"presence.unwatch","users":["bob"]})");
  CHECK(off.users.size() == 1);
  CHECK(bad(watch(0)) == errc::bad_request);
  CHECK(bad(watch(limits::watches_max + 1)) == errc::too_large);
  CHECK(bad(R"({"op":"presence.watch"})") == errc::bad_request);
  CHECK(bad(R"({"op":"presence.unwatch","users":[]})") == errc::bad_request);
  CHECK(bad(R"({"op":"presence.watch","users":["N!"]})") == errc::bad_request);
}

TEST_CASE("a notification level cannot end at a time in seconds") {
  CHECK(bad(R"({"op":"conv.notify","conv":"g:1","level":"nothing",)"
            R"("until":1764000000})")
        == errc::bad_request);
}

TEST_CASE("rows in answers have the same fields as the presence event") {
  CHECK(encoded(bob) == bob_json);
  CHECK(encoded(frame::presence_list{{bob, bob}})
        == json{{"presence", {bob_json, bob_json}}});
  CHECK(encoded(frame::presence_list{}) == json{{"presence", json::array()}});
  CHECK(encoded(frame::contact_page{{bob}, ""})
        == json{{"contacts", json::array({bob_json})}});
  CHECK(encoded(frame::contact_page{{}, "x"})
        == json{{"contacts", json::array()}, {"next", "x"}});
}

} // namespace caucus::net::user_codec_test
