// Tests apps/caucus/chat/presenter.hpp and apps/caucus/chat/view.hpp.
#include "apps/caucus/chat/safe_text.hpp"
#include "apps/caucus/chat/screen/screen_view.hpp"
#include "tests/fixtures/cli/chat_rig.hpp"

#include <doctest/doctest.h>

namespace presenter_test {

using namespace caucus::cli::chat;
using namespace std::chrono_literals;
using caucus::test::chat_rig;
using caucus::test::json;

namespace {

bool has(const std::string& text, std::string_view part) {
  if (text.find(part) != std::string::npos)
    return true;
  MESSAGE(text);
  return false;
}

json page(std::uint64_t from, std::uint64_t to) {
  json messages = json::array();
  for (auto seq = from; seq <= to; ++seq)
    messages.push_back(
      chat_rig::message("a", seq, "bob", "text " + std::to_string(seq)));
  return {{"conv", "a"},
          {"messages", messages},
          {"from_seq", from},
          {"to_seq", to},
          {"more", from > 1}};
}

/// Opens conversation `a`, of which 130 messages exist.
void enter(chat_rig& rig) {
  rig.begin(json::array({chat_rig::row("a", 130), chat_rig::row("b", 2, 1)}));
  rig.user.take_line("/open a");
  rig.respond(rig.next("msg.history"), page(31, 130));
}

} // namespace

TEST_CASE("conversations can be listed, opened and scrolled back") {
  chat_rig rig;
  rig.begin(json::array({chat_rig::row("a", 130), chat_rig::row("b", 2, 1)}));
  CHECK(has(rig.printed(), "* online as ann\n"));
  rig.user.take_line("/list");
  CHECK(has(rig.printed(), "* 2 b (group, 2 members, 1 unread) b\n"));
  rig.user.take_line("/open nothing");
  CHECK(has(rig.printed(), "! there is no conversation nothing"));
  rig.user.take_line("/open 1");
  const auto ask = rig.next("msg.history");
  CHECK(ask["before"] == 131);
  CHECK_FALSE(rig.user.takes("text"));
  CHECK(rig.user.takes("/quit"));
  rig.respond(ask, page(31, 130));
  CHECK(rig.user.takes("text"));
  const auto shown = rig.printed();
  CHECK(has(shown, "[a] #111 "));
  CHECK(has(shown, "bob: text 130\n"));
  CHECK(shown.find("#110") == std::string::npos);
  rig.user.take_line("/history 85");
  const auto older = rig.next("msg.history");
  CHECK(older["before"] == 31);
  rig.respond(older, page(1, 30));
  const auto text = rig.printed();
  CHECK(has(text, "#26 "));
  CHECK(has(text, "#110 "));
  CHECK(text.find("#25 ") == std::string::npos);
  CHECK(text.find("#111 ") == std::string::npos);
  rig.user.take_line("/history 500");
  CHECK(rig.sent.empty());
  CHECK(has(rig.printed(), "#1 "));
}

TEST_CASE("a script that fails to open a conversation sends nothing") {
  for (const auto* line :
       {"/open nothing", "/open", "/dm", "/dm nobody", "/new group club nobody",
        "/join nothing", "/ open nothing", "/opne a"}) {
    CAPTURE(line);
    chat_rig rig;
    rig.begin(json::array({chat_rig::row("a", 0)}));
    rig.user.take_script_line("/open a");
    rig.user.take_script_line(line);
    rig.sent.clear();
    const auto rejected = rig.user.failed_lines();
    rig.user.take_script_line("a secret");
    CHECK(rig.sent.empty());
    CHECK(rig.user.failed_lines() == rejected + 1);
  }
}

TEST_CASE("each line of a script that fails is counted once") {
  for (const auto* line : {"/open nothing", "/var/log is full", "/ quit",
                           "/delete", "/delete 1", "/who", "hello"}) {
    CAPTURE(line);
    chat_rig rig;
    rig.begin(json::array({chat_rig::row("a", 0)}));
    rig.user.take_script_line(line);
    CHECK(rig.user.failed_lines() == 1);
    CHECK(!rig.user.quits());
  }
}

TEST_CASE("a script cannot open a conversation by the beginning of its name") {
  chat_rig rig;
  rig.begin(json::array({chat_rig::row("bobby", 0)}));
  rig.user.take_script_line("/open bob");
  CHECK(rig.user.current() == nullptr);
  rig.user.take_line("/open bob");
  CHECK(rig.user.current() != nullptr);
}

TEST_CASE("a script's message may look like a command") {
  for (const auto* line : {" /open b", "\"/open\" is a command", "//open"}) {
    CAPTURE(line);
    chat_rig rig;
    rig.begin(json::array({chat_rig::row("a", 0)}));
    rig.user.take_script_line("/open a");
    rig.user.take_script_line(line);
    CHECK(rig.next("msg.send")["conv"] == "a");
  }
}

TEST_CASE("text is sent to the open conversation") {
  chat_rig rig;
  rig.begin(json::array({chat_rig::row("a", 0)}));
  rig.user.take_line("hello");
  CHECK(has(rig.printed(), "! no conversation is open"));
  rig.user.take_line("/open a");
  rig.user.take_line("hello @bob");
  const auto send = rig.next("msg.send");
  CHECK(send["conv"] == "a");
  CHECK(send["body"]["text"] == "hello @bob");
  CHECK(!send.contains("mentions")); // the server extracts the mentions
  CHECK_FALSE(rig.user.idle());
  CHECK(rig.user.takes("more"));
  // The target message has not been acknowledged yet.
  CHECK_FALSE(rig.user.takes("/react 1 +1"));
  rig.respond(send, {{"conv", "a"}, {"seq", 1}, {"id", "1"}, {"ts", 0}});
  CHECK(rig.user.idle());
  CHECK(has(rig.printed(), "ann: hello @bob\n"));
}

TEST_CASE("messages of all conversations are shown, with their conversation") {
  chat_rig rig;
  enter(rig);
  (void)rig.printed();
  rig.hear(chat_rig::message("b", 3, "cat", "over here"));
  rig.hear({{"ev", "message.edited"},
            {"conv", "b"},
            {"seq", 4},
            {"from", "cat"},
            {"target", 3},
            {"body", {{"text", "there"}}}});
  rig.hear({{"ev", "message.reaction"},
            {"conv", "b"},
            {"seq", 5},
            {"from", "ann"},
            {"target", 3},
            {"reaction", "+1"},
            {"on", true}});
  const auto text = rig.printed();
  CHECK(has(text, "[b] #3 "));
  CHECK(has(text, "cat edited #3: there\n"));
  CHECK(has(text, "ann reacted +1 to #3\n"));
}

TEST_CASE("commands for messages and groups reach the node") {
  chat_rig rig;
  enter(rig);
  rig.sent.clear();
  rig.user.take_line("/edit 5 better");
  CHECK(rig.next("msg.edit")["body"]["text"] == "better");
  rig.user.take_line("/delete #5");
  CHECK(rig.next("msg.delete")["seq"] == 5);
  rig.user.take_line("/unreact 5 +1");
  CHECK(rig.next("msg.react")["on"] == false);
  rig.user.take_line("/unpin 5");
  CHECK(rig.next("msg.pin")["on"] == false);
  rig.user.take_line("/add bob cat");
  CHECK(rig.next("conv.add")["members"] == json::array({"bob", "cat"}));
  rig.user.take_line("/role bob admin");
  CHECK(rig.next("conv.update")["role"] == "admin");
  rig.user.take_line("/access open");
  CHECK(rig.next("conv.update")["open"] == true);
  rig.user.take_line("/status away");
  CHECK(rig.next("presence.set")["status"] == "away");
  (void)rig.printed();
  rig.user.take_line("/leave");
  rig.reject(rig.next("conv.leave"), "conflict", false);
  CHECK(has(rig.printed(), "! conflict! (conflict)\n"));
}

TEST_CASE("a new conversation is opened as soon as it exists") {
  chat_rig rig;
  rig.begin(json::array());
  rig.user.take_line("/new group \"the club\" bob");
  const auto create = rig.next("conv.create");
  CHECK(create["kind"] == "group");
  CHECK(create["title"] == "the club");
  rig.respond(create, {{"conv", "g"}, {"created", true}});
  CHECK_FALSE(rig.user.takes("text"));
  rig.respond(rig.next("conv.info"), chat_rig::row("g", 0));
  CHECK(rig.user.takes("text"));
  REQUIRE(rig.user.current() != nullptr);
  CHECK(rig.user.current()->conv() == "g");
}

TEST_CASE("members and their presence are shown") {
  chat_rig rig;
  enter(rig);
  (void)rig.printed();
  rig.user.take_line("/who");
  rig.respond(
    rig.next("conv.members"),
    {{"conv", "a"},
     {"members", {{{"user", "bob"}, {"role", "owner"}, {"status", "away"}}}}});
  CHECK(has(rig.printed(), "* bob, owner, away\n"));
  rig.hear({{"ev", "presence"}, {"user", "bob"}, {"status", "online"}});
  rig.hear({{"ev", "presence"}, {"user", "bob"}, {"status", "online"}});
  CHECK(rig.printed() == "* bob is online\n");
}

TEST_CASE("the open group is watched, also after a resync") {
  chat_rig rig;
  enter(rig);
  REQUIRE(rig.watches.size() == 1);
  rig.hear({{"ev", "resync"}});
  rig.wait(std::chrono::seconds{1});
  REQUIRE(rig.watches.size() == 2);
  CHECK(rig.watches.back()["conv"] == "a");
  rig.hear({{"ev", "presence.batch"},
            {"conv", "a"},
            {"presence", {{{"user", "bob"}, {"status", "away"}}}}});
  CHECK(has(rig.printed(), "* bob is away\n"));
}

TEST_CASE("without a connection, messages wait and commands report an error") {
  chat_rig rig;
  enter(rig);
  rig.lose();
  CHECK(has(rig.printed(), "* offline (gone): retrying in 1 s\n"));
  CHECK(rig.user.takes("text"));
  CHECK_FALSE(rig.user.takes("/who"));
  rig.user.take_line("text");
  CHECK_FALSE(rig.user.idle());
  rig.user.take_line("/who");
  CHECK(has(rig.printed(), "! not connected (disconnected)\n"));
}

TEST_CASE("the first command of a script waits until the client is online") {
  chat_rig rig;
  CHECK_FALSE(rig.user.takes("/open b"));
  rig.begin(json::array({chat_rig::row("b", 2)}));
  CHECK(rig.user.takes("/open b"));
  rig.user.take_line("/open b");
  REQUIRE(rig.user.current() != nullptr);
  CHECK(rig.user.current()->conv() == "b");
}

TEST_CASE("messages cannot control the terminal") {
  chat_rig rig;
  enter(rig);
  (void)rig.printed();
  rig.hear(chat_rig::message("a", 131, "bob", "\x1b[2Jx\n! forged"));
  const auto text = rig.printed();
  CHECK(has(text, "bob: \uFFFD[2Jx\u23CE! forged\n"));
  CHECK(text.find('\x1b') == std::string::npos);
}

TEST_CASE(
  "the screen shows the latest lines and notices, and can be scrolled") {
  use_utf8_locale();
  chat_rig rig;
  enter(rig);
  auto* conversation = rig.user.current();
  REQUIRE(conversation != nullptr);
  const std::deque<remark> remarks{{"a", 129, "said then"},
                                   {"b", 1, "elsewhere"}};
  CHECK(rig.user.client().send("a", "soon"));
  const auto& unsent = rig.user.client().unsent();
  const auto bottom = rows_of(conversation, remarks, unsent, {4, 60}, 0);
  REQUIRE(bottom.rows.size() == 4);
  CHECK(has(bottom.rows[0], "#129 "));
  CHECK(bottom.rows[1] == "* said then");
  CHECK(has(bottom.rows[2], "#130 "));
  CHECK(has(bottom.rows[3], "soon (not sent yet)"));
  CHECK(bottom.scroll == 0);
  const auto up = rows_of(conversation, remarks, unsent, {4, 60}, 2);
  CHECK(up.rows[3] == "* said then");
  const auto top = rows_of(conversation, remarks, unsent, {4, 60}, 1000);
  CHECK(top.scroll == 98);
  CHECK(has(top.rows[0], "#31 "));
  CHECK(rows_of(nullptr, remarks, unsent, {4, 60}, 0).rows.empty());
}

TEST_CASE("an idle terminal becomes inactive, and sends no read receipts") {
  chat_rig rig;
  rig.begin(json::array({chat_rig::row("a", 0)}));
  rig.user.take_line("/open a");
  rig.user.client().note_input();
  CHECK(rig.sent.back()["active"] == true);
  for (const auto& command : std::exchange(rig.sent, {}))
    rig.respond(command, json::object());
  for (const auto& command : std::exchange(rig.watches, {}))
    rig.respond(command, json::object());
  rig.wait(std::chrono::minutes{3});
  CHECK(rig.next("session.set")["active"] == false);
  rig.hear(chat_rig::message("a", 1, "bob", "there?"));
  rig.wait(std::chrono::seconds{2});
  rig.next("mark.delivered");
  CHECK(rig.sent.empty());
}

} // namespace presenter_test
