// Tests apps/caucus/chat/client.hpp without a socket. The test acts as the
// server.
#include "tests/fixtures/cli/chat_rig.hpp"

#include <doctest/doctest.h>

namespace client_test {

using namespace caucus::cli::chat;
using namespace std::chrono_literals;
using caucus::test::chat_rig;
using caucus::test::json;

namespace {

std::uint64_t seen(chat_rig& rig, const std::string& conv) {
  auto* one = rig.user.client().registry().at(conv);
  return one == nullptr ? 0 : one->log.seen();
}

/// Reconnects after a lost connection. Returns the client's request for missed
/// messages.
json come_back(chat_rig& rig) {
  rig.wait(20s);
  rig.sent.clear();
  rig.user.client().on_open(rig.now);
  rig.respond(rig.next("hello"), {{"user", "ann"}});
  return rig.next("sync");
}

} // namespace

TEST_CASE("the first connection loads the list of conversations in pages") {
  chat_rig rig;
  rig.user.client().start(rig.now);
  CHECK(rig.connected == std::vector<std::string>{"http://one"});
  rig.user.client().on_open(rig.now);
  const auto hello = rig.next("hello");
  CHECK(hello["token"] == "token");
  CHECK_FALSE(hello.contains("since"));
  rig.respond(hello, {{"user", "ann"}});
  const json page{{"conversations", json::array({chat_rig::row("a", 3)})},
                  {"next", "a"}};
  const auto newest = rig.next("conv.list");
  CHECK(newest["order"] == "recent");
  rig.respond(newest, page);
  CHECK(seen(rig, "a") == 3);
  rig.respond(rig.next("conv.list"), page);
  CHECK(rig.user.client().state() == client_state::catching_up);
  const auto more = rig.next("conv.list");
  CHECK(more["after"] == "a");
  rig.respond(more, {{"conversations", json::array({chat_rig::row("b", 0)})}});
  CHECK(rig.user.client().state() == client_state::online);
  CHECK(seen(rig, "a") == 3);
}

TEST_CASE(
  "a returning client sends its state, and gets each missing message once") {
  chat_rig rig;
  rig.begin(json::array({chat_rig::row("a", 3), chat_rig::row("b", 1)}));
  rig.hear(chat_rig::message("a", 4, "bob", "four"));
  rig.lose();
  CHECK(rig.user.client().state() == client_state::waiting);
  (void)rig.printed();
  const auto sync = come_back(rig);
  CHECK(sync["since"] == json{{"a", 4}, {"b", 1}});
  CHECK(rig.user.client().state() == client_state::catching_up);
  auto row = chat_rig::row("a", 6);
  row["messages"] = {chat_rig::message("a", 5, "bob", "five"),
                     chat_rig::message("a", 6, "bob", "six")};
  row["complete"] = true;
  rig.hear(chat_rig::message("a", 6, "bob", "six"));
  rig.respond(sync, {{"conversations", json::array({row})}});
  CHECK(rig.user.client().state() == client_state::online);
  rig.hear(chat_rig::message("a", 5, "bob", "five"));
  CHECK(seen(rig, "a") == 6);
  const auto text = rig.printed();
  CHECK(text.find("five") < text.find("six"));
  CHECK(text.find("six") == text.rfind("six"));
  CHECK(text.find("five") == text.rfind("five"));
}

TEST_CASE(
  "after an older backup was restored, the client accepts the node's data") {
  chat_rig rig;
  rig.begin(json::array({chat_rig::row("a", 9)}));
  rig.lose();
  const auto sync = come_back(rig);
  auto row = chat_rig::row("a", 4);
  row["messages"] = {chat_rig::message("a", 4, "bob", "four")};
  rig.respond(sync, {{"conversations", json::array({row})}});
  CHECK(seen(rig, "a") == 4);
  rig.hear(chat_rig::message("a", 5, "bob", "five"));
  CHECK(seen(rig, "a") == 5);
  CHECK(rig.printed().find("five") != std::string::npos);
}

TEST_CASE(
  "a cursor replaces the names of all conversations, until it is refused") {
  chat_rig rig;
  rig.begin(json::array({chat_rig::row("a", 3), chat_rig::row("b", 1)}));
  rig.lose();
  rig.respond(come_back(rig), {{"cursor", "first"}});
  rig.hear(chat_rig::message("a", 4, "bob", "four"));
  rig.lose();
  const auto sync = come_back(rig);
  CHECK(sync["cursor"] == "first");
  CHECK(sync["since"] == json{{"a", 4}});
  SUBCASE("as expired") {
    rig.reject(sync, "cursor_expired", false);
  }
  SUBCASE("as damaged") {
    rig.reject(sync, "bad_request", false);
  }
  rig.respond(rig.next("conv.list"),
              {{"conversations", json::array({chat_rig::row("a", 9)})}});
  CHECK(rig.user.client().state() == client_state::online);
  CHECK(rig.user.client().registry().at("a")->log.lines().empty());
  CHECK(rig.user.client().registry().at("b") == nullptr);
}

TEST_CASE("a reconnect compares the id of the newest entry") {
  chat_rig rig;
  const auto rows = json::array({chat_rig::row("a", 0)});
  rig.begin(rows);
  rig.user.take_line("/open a");
  rig.lose();
  rig.respond(come_back(rig), {{"cursor", "first"}});
  auto message = chat_rig::message("a", 1, "ann", "mine");
  message["id"] = "100";
  rig.hear(message);
  rig.lose();
  rig.wait(20s);
  rig.sent.clear();
  rig.user.client().on_open(rig.now);
  rig.respond(rig.next("hello"), {{"user", "ann"}});
  const auto check = rig.next("msg.history");
  rig.user.take_line("/delete 1");
  CHECK(rig.sent.empty());
  SUBCASE("the same id: commands carry it as a precondition") {
    rig.respond(check, {{"messages", json::array({message})}});
    rig.respond(rig.next("sync"), {{"cursor", "second"}});
    rig.sent.clear();
    rig.user.take_line("/delete 1");
    CHECK(rig.next("msg.delete")["id"] == "100");
  }
  SUBCASE("another id: the client reloads, and rejects the old numbers") {
    rig.user.take_line("/reply 1 queued");
    message["id"] = "200";
    rig.respond(check, {{"messages", json::array({message})}});
    const auto again = rig.next("msg.history");
    CHECK(again["linearizable"] == true);
    rig.respond(again, {{"messages", json::array({message})}});
    rig.respond(rig.next("conv.list"), {{"conversations", rows}});
    rig.user.take_line("/delete 1");
    CHECK(rig.sent.empty());
    CHECK(rig.printed().find("not sent: queued") != std::string::npos);
  }
}

TEST_CASE("the same cid in another conversation does not complete a send") {
  chat_rig rig;
  rig.begin(json::array({chat_rig::row("a", 0), chat_rig::row("b", 0)}));
  CHECK(rig.user.client().send("b", "9000?"));
  auto other = chat_rig::message("a", 1, "ann", "40?");
  other["cid"] = rig.next("msg.send")["cid"];
  rig.hear(other);
  CHECK(rig.user.client().unsent().size() == 1);
}

TEST_CASE("the remaining pages of missed messages are requested") {
  chat_rig rig;
  rig.begin(json::array({chat_rig::row("a", 1), chat_rig::row("b", 1)}));
  rig.lose();
  rig.respond(come_back(rig), {{"conversations", json::array()},
                               {"more", true},
                               {"next", "a"},
                               {"gone", json::array({"a"})}});
  const auto sync = rig.next("sync");
  CHECK(sync["after"] == "a");
  CHECK(sync["since"] == json{{"b", 1}});
  CHECK(rig.user.client().registry().at("a") == nullptr);
  rig.respond(sync, {{"conversations", json::array()}, {"more", false}});
  CHECK(rig.user.client().state() == client_state::online);
}

TEST_CASE("a new conversation replaces the deleted one that had its id") {
  chat_rig rig;
  rig.begin(json::array({chat_rig::row("a", 1)}));
  rig.lose();
  auto row = chat_rig::row("a", 3);
  row.update({{"start", 3}, {"first_seq", 4}});
  rig.respond(come_back(rig),
              {{"conversations", json::array({row})}, {"more", false}});
  CHECK(rig.user.client().registry().at("a")->number == 2);
}

TEST_CASE("a client that cannot catch up connects again") {
  chat_rig rig{{"http://one", "http://two"}};
  rig.begin(json::array({chat_rig::row("a", 1)}));
  rig.lose();
  rig.reject(come_back(rig), "unavailable", true);
  CHECK(rig.user.client().state() == client_state::waiting);
  const auto before = rig.connected.back();
  rig.wait(2s);
  CHECK(rig.connected.back() != before);
}

TEST_CASE("a resync event is followed, also after a refusal") {
  chat_rig rig;
  rig.begin(json::array({chat_rig::row("a", 1)}));
  rig.hear({{"ev", "resync"}, {"within_ms", 1000}});
  CHECK(rig.sent.empty());
  rig.wait(500ms);
  const auto sync = rig.next("sync");
  CHECK(sync["since"] == json{{"a", 1}});
  rig.reject(sync, "unavailable", true);
  CHECK(rig.user.client().state() == client_state::online);
  rig.wait(750ms);
  CHECK(rig.next("sync")["since"] == json{{"a", 1}});
}

TEST_CASE("an edit that a row of sync leaves out is read from the log") {
  chat_rig rig;
  rig.begin(json::array({chat_rig::row("a", 1)}));
  rig.lose();
  auto row = chat_rig::row("a", 3);
  row.update(
    {{"messages", json::array({chat_rig::message("a", 3, "bob", "three")})},
     {"from_seq", 2},
     {"to_seq", 3}});
  rig.respond(come_back(rig), {{"conversations", json::array({row})}});
  rig.wait(1ms);
  const auto ask = rig.next("msg.history");
  CHECK(ask["after"] == 1);
  CHECK(ask["entries"] == true);
  auto edit = chat_rig::message("a", 2, "bob", "better");
  edit.update({{"ev", "message.edited"}, {"target", 1}});
  rig.respond(ask, {{"messages", json::array({edit})}});
  CHECK(seen(rig, "a") == 3);
  CHECK(rig.printed().find("edited #1: better") != std::string::npos);
}

TEST_CASE("a gap that ends before first_seq is reported and skipped") {
  chat_rig rig;
  rig.begin(json::array({chat_rig::row("a", 1)}));
  rig.hear({{"ev", "heads"}, {"heads", json{{"a", 7}}}});
  rig.wait(1ms);
  rig.respond(
    rig.next("msg.history"),
    {{"messages", json::array({chat_rig::message("a", 7, "bob", "seven")})},
     {"first_seq", 7}});
  CHECK(seen(rig, "a") == 7);
  const auto text = rig.printed();
  CHECK(text.find("no longer has the history of a before #7")
        < text.find("seven"));
  CHECK_FALSE(rig.user.client().registry().at("a")->log.has_older());
}

TEST_CASE("a gap is filled from history after a short wait") {
  chat_rig rig;
  rig.begin(json::array({chat_rig::row("a", 1)}));
  rig.hear(chat_rig::message("a", 4, "bob", "four"));
  CHECK(rig.sent.empty());
  rig.wait(260ms);
  const auto ask = rig.next("msg.history");
  CHECK(ask["after"] == 1);
  CHECK(ask["seen"] == 4);
  rig.respond(ask, {{"conv", "a"},
                    {"messages",
                     {chat_rig::message("a", 2, "bob", "two"),
                      chat_rig::message("a", 3, "bob", "three")}},
                    {"more", true}});
  CHECK(seen(rig, "a") == 4);
  rig.hear({{"ev", "heads"}, {"heads", json{{"a", 5}}}});
  rig.wait(1ms);
  const auto again = rig.next("msg.history");
  CHECK(again["after"] == 4);
  rig.reject(again, "unavailable", true);
  rig.wait(1600ms);
  bool asked = false;
  for (const auto& one : rig.sent)
    asked |= one["op"] == "msg.history";
  CHECK(asked);
}

TEST_CASE("unanswered messages are sent again with their cid, in order") {
  chat_rig rig;
  rig.begin(json::array({chat_rig::row("a", 1)}));
  CHECK(rig.user.client().send("a", "first"));
  CHECK(rig.user.client().send("a", "second"));
  const auto first = rig.next("msg.send");
  CHECK(rig.sent.empty()); // the second message waits for the first
  rig.lose();
  rig.respond(come_back(rig), {{"conversations", json::array()}});
  const auto again = rig.next("msg.send");
  CHECK(again["cid"] == first["cid"]);
  CHECK(again["body"] == first["body"]);
  rig.respond(again, {{"conv", "a"}, {"seq", 2}, {"id", "5"}, {"ts", 0}});
  const auto second = rig.next("msg.send");
  CHECK(second["body"]["text"] == "second");
  CHECK(second["cid"] != first["cid"]);
  CHECK(seen(rig, "a") == 2);
}

TEST_CASE("a stored message whose answer was lost is not sent again") {
  chat_rig rig;
  rig.begin(json::array({chat_rig::row("a", 1)}));
  CHECK(rig.user.client().send("a", "first"));
  const auto cid = rig.next("msg.send")["cid"];
  rig.lose();
  const auto sync = come_back(rig);
  auto mine = chat_rig::message("a", 2, "ann", "first");
  mine["cid"] = cid;
  auto row = chat_rig::row("a", 2);
  row["messages"] = json::array({mine});
  rig.respond(sync, {{"conversations", json::array({row})}});
  CHECK(rig.sent.empty());
  CHECK(rig.user.client().unsent().empty());
}

TEST_CASE("a message that the node always fails on does not block the next") {
  chat_rig rig;
  rig.begin(json::array({chat_rig::row("a", 1)}));
  CHECK(rig.user.client().send("a", "first"));
  CHECK(rig.user.client().send("a", "second"));
  for (int fault = 0; fault < send_queue::faults_max; ++fault) {
    const auto send = rig.next("msg.send");
    REQUIRE(send["body"]["text"] == "first");
    rig.reject(send, "internal", true);
    if (fault + 1 < send_queue::faults_max)
      rig.wait(1500ms);
  }
  CHECK(rig.next("msg.send")["body"]["text"] == "second");
}

TEST_CASE(
  "a message is sent again after a temporary error; a final one is reported") {
  chat_rig rig;
  rig.begin(json::array({chat_rig::row("a", 1)}));
  CHECK(rig.user.client().send("a", "text"));
  auto send = rig.next("msg.send");
  rig.reject(send, "unavailable", true);
  rig.wait(999ms);
  CHECK(rig.sent.empty());
  rig.wait(501ms); // the wait includes up to 0.5 s of jitter
  send = rig.next("msg.send");
  rig.reject(send, "too_large", false);
  CHECK(rig.user.client().unsent().empty());
  CHECK(rig.printed().find("! not sent: text (too_large)")
        != std::string::npos);
}

TEST_CASE("reconnect delays grow, are random, and alternate between nodes") {
  chat_rig rig{{"http://one", "http://two"}};
  rig.user.client().start(rig.now);
  rig.lose();
  CHECK(rig.user.client().retry_at() - rig.now == 300ms);
  rig.wait(300ms);
  CHECK(rig.connected.back() == "http://two");
  rig.lose();
  CHECK(rig.user.client().retry_at() - rig.now == 600ms);
  rig.wait(600ms);
  CHECK(rig.connected.back() == "http://one");
  CHECK(reconnect_delay(30, 0) == 7500ms);
  CHECK(reconnect_delay(30, 0.999) < 15s);
}

TEST_CASE(
  "after goaway, the client connects to another node after the given delay") {
  chat_rig rig;
  rig.begin(json::array());
  rig.hear({{"ev", "goaway"}, {"delay_ms", 2000}, {"url", "http://other"}});
  rig.lose(4000);
  rig.wait(2000ms);
  CHECK(rig.connected.size() == 1);
  rig.wait(300ms);
  CHECK(rig.connected.back() == "http://other");
  rig.lose(); // the other node is unreachable
  rig.wait(20s);
  CHECK(rig.connected.back() == "http://one");
}

TEST_CASE("a node that does not answer counts as disconnected") {
  chat_rig rig;
  rig.user.client().start(rig.now);
  rig.wait(15s);
  CHECK(rig.cuts == 1);
  CHECK(rig.user.client().state() == client_state::waiting);
  chat_rig other;
  other.begin(json::array({chat_rig::row("a", 1)}));
  CHECK(other.user.client().send("a", "text"));
  other.wait(20s);
  CHECK(other.cuts == 1);
  CHECK(other.user.client().unsent().size() == 1);
}

TEST_CASE(
  "a refused token asks for a login, a protocol error ends the client") {
  chat_rig rig;
  rig.user.client().start(rig.now);
  rig.user.client().on_open(rig.now);
  rig.reject(rig.next("hello"), "token_expired", false);
  CHECK(rig.logins == 1);
  CHECK(rig.user.client().state() == client_state::stopped);
  rig.user.client().log_in("new", rig.now);
  rig.user.client().on_open(rig.now);
  CHECK(rig.next("hello")["token"] == "new");
  rig.lose(4101);
  CHECK(rig.logins == 2);
  rig.user.client().log_in("newer", rig.now);
  rig.lose(4200);
  CHECK(rig.user.client().state() == client_state::stopped);
  CHECK(rig.logins == 2);
}

TEST_CASE("receipts are sent in batches") {
  chat_rig rig;
  rig.begin(json::array({chat_rig::row("a", 1)}));
  rig.hear(chat_rig::message("a", 2, "bob", "two"));
  rig.hear(chat_rig::message("a", 3, "bob", "three"));
  CHECK(rig.user.client().registry().at("a")->unread == 2);
  rig.wait(200ms);
  const auto delivered = rig.next("mark.delivered");
  CHECK(delivered["seq"] == 3);
  CHECK(rig.sent.empty());
  rig.user.client().mark_read(*rig.user.client().registry().at("a"));
  CHECK(rig.user.client().registry().at("a")->unread == 0);
  rig.wait(200ms);
  CHECK(rig.next("mark.read")["seq"] == 3);
}

TEST_CASE(
  "a message that was deleted before it was read does not count as unread") {
  chat_rig rig;
  rig.begin(json::array({chat_rig::row("a", 3, 2)}));
  const auto unread
    = [&rig] { return rig.user.client().registry().at("a")->unread; };
  const auto erase = [&rig](int seq, int target) {
    rig.hear({{"ev", "message.deleted"},
              {"conv", "a"},
              {"seq", seq},
              {"from", "bob"},
              {"target", target}});
  };
  rig.hear(chat_rig::message("a", 4, "bob", "four"));
  rig.hear(chat_rig::message("a", 5, "bob", "five"));
  CHECK(unread() == 4);
  erase(6, 3); // message 3 is part of the server's unread count
  erase(7, 4);
  erase(8, 1); // message 1 was already read
  CHECK(unread() == 2);
  rig.user.client().mark_read(*rig.user.client().registry().at("a"));
  CHECK(unread() == 0);
}

TEST_CASE("an imported message does not count as unread") {
  chat_rig rig;
  rig.begin(json::array({chat_rig::row("a", 1)}));
  auto old = chat_rig::message("a", 2, "bob", "from long ago");
  old["imported"] = true;
  rig.hear(old);
  CHECK(rig.user.client().registry().at("a")->unread == 0);
  rig.hear(chat_rig::message("a", 3, "bob", "new"));
  CHECK(rig.user.client().registry().at("a")->unread == 1);
}

TEST_CASE("a new conversation appears in the list") {
  chat_rig rig;
  rig.begin(json::array());
  rig.hear({{"ev", "conv.added"}, {"conv", "c"}});
  rig.hear({{"ev", "conv.added"}, {"conv", "c"}}); // the event may come twice
  rig.hear(chat_rig::message("c", 1, "bob", "hello"));
  // The message is held until the conversation's name is known.
  CHECK(rig.printed().find("hello") == std::string::npos);
  rig.respond(rig.next("conv.info"), chat_rig::row("c", 1, 1));
  rig.wait(0ms);
  rig.respond(
    rig.next("msg.history"),
    {{"messages", json::array({chat_rig::message("c", 1, "bob", "hello")})}});
  CHECK(rig.printed().find("[c] #1 ") != std::string::npos);
  CHECK(rig.sent.empty());
  CHECK(seen(rig, "c") == 1);
  CHECK(rig.user.client().registry().at("c")->unread == 1);
  rig.hear({{"ev", "conv.member_removed"},
            {"conv", "c"},
            {"seq", 2},
            {"from", "bob"},
            {"members", json::array({"ann"})}});
  CHECK(rig.user.client().registry().at("c") == nullptr);
}

TEST_CASE("at most four pages are requested at the same time") {
  chat_rig rig;
  rig.begin(json::array());
  int responses = 0;
  for (int i = 0; i < 6; ++i)
    rig.user.client().ask({{"op", "conv.members"}},
                          [&responses](const packet&) { ++responses; });
  CHECK(rig.sent.size() == 4);
  rig.respond(rig.next("conv.members"), json::object());
  CHECK(rig.sent.size() == 4);
  rig.lose();
  CHECK(responses == 6);
}

} // namespace client_test
