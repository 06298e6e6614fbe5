// Tests how the terminal client loads display names and quoted messages.
#include "tests/fixtures/cli/chat_rig.hpp"

#include <doctest/doctest.h>

namespace details_test {

using namespace caucus::cli::chat;
using caucus::test::chat_rig;
using caucus::test::json;

namespace {

/// Ann is in the group `a`, which has five older messages.
struct fixture : chat_rig {
  fixture() {
    user.client().start(now);
    user.client().on_open(now);
    respond(next("hello"), {{"user", "ann"}, {"directory", "off"}});
    respond(next("conv.list"), {{"conversations", json::array({row("a", 5)})}});
    respond_to_names({{"ann", "Ann"}});
    printed();
  }

  void respond_to_names(const std::map<std::string, std::string>& names) {
    const auto command = next("profile.get");
    REQUIRE(command["users"].size() == names.size());
    json profiles;
    for (const std::string id : command["users"])
      profiles.push_back({{"user", id}, {"name", names.at(id)}});
    respond(command, {{"profiles", profiles}});
  }

  void hear_reply(std::uint64_t seq, std::uint64_t original) {
    auto reply = message("a", seq, "ann", "yes");
    reply["reply_to"] = original;
    hear(reply);
  }
};

} // namespace

TEST_CASE_FIXTURE(fixture, "lines wait for names, which come in batches") {
  std::uint64_t seq = 5;
  for (const auto* from : {"bob", "cat", "bob", "dan"})
    hear(message("a", ++seq, from, "hi"));
  CHECK(printed().empty());
  CHECK_FALSE(user.idle());
  respond_to_names({{"bob", "Bob"}});
  CHECK(printed().ends_with(" Bob: hi\n"));
  respond_to_names({{"cat", "Cat"}, {"dan", "Dan"}});
  CHECK(printed().ends_with(" Dan: hi\n"));
  hear({{"ev", "profile"}, {"user", "bob"}, {"name", "Robert"}});
  hear(message("a", ++seq, "bob", "hi"));
  CHECK(printed().ends_with(" Robert: hi\n"));
  CHECK(sent.empty());
}

TEST_CASE_FIXTURE(fixture, "a line shows a former member, and files") {
  auto sent_file = message("a", 6, "bob", "");
  sent_file["body"] = json::object();
  sent_file["files"] = json::parse(R"([{"name":"cat.png","size":1500}])");
  hear(sent_file);
  respond(
    next("profile.get"),
    json::parse(R"({"profiles":[{"user":"bob","name":"","removed":true}]})"));
  CHECK(printed().ends_with(" Former member: [cat.png, 2 kB]\n"));
}

TEST_CASE_FIXTURE(fixture, "lines appear although their details do not come") {
  hear(message("a", 6, "bob", "hi"));
  hear_reply(7, 2);
  SUBCASE("the connection breaks") {
    lose();
  }
  SUBCASE("the user is removed") {
    hear({{"ev", "conv.removed"}, {"conv", "a"}});
  }
  CHECK(printed().find(" bob: hi\n[a] > #2\n[a] #7 ") != std::string::npos);
  CHECK(user.idle());
}

TEST_CASE_FIXTURE(fixture,
                  "the original of a reply is fetched once, and kept current") {
  hear_reply(6, 2);
  respond(next("msg.get"),
          {{"messages", json::array({message("a", 2, "bob", "tea?")})}});
  respond_to_names({{"bob", "Bob"}});
  CHECK(printed().starts_with("[a] > #2 Bob: tea?\n[a] #6 "));
  auto deletion = message("a", 7, "bob", "");
  deletion.update({{"ev", "message.deleted"}, {"target", 2}});
  hear(deletion);
  printed();
  hear_reply(8, 2);
  CHECK(printed().starts_with("[a] > #2 Bob: (deleted)\n"));
  CHECK(sent.empty());
}

TEST_CASE("a server without profiles is never asked for one") {
  chat_rig rig;
  rig.begin(json::array({chat_rig::row("a", 0)}));
  rig.hear(chat_rig::message("a", 1, "bob", "hi"));
  CHECK(rig.printed().ends_with(" bob: hi\n"));
  CHECK(rig.sent.empty());
}

TEST_CASE("an ambiguous display name is shown with the user id") {
  name_cache book;
  book.put("ann", "Ann");
  book.put("eve", "ÁNN");
  CHECK(book.label("ann") == "Ann (ann)");
  book.put("eve", "Ann (ann)");
  CHECK(book.label("ann") == "Ann");
  CHECK(book.label("eve") == "Ann (ann) (eve)");
}

} // namespace details_test
