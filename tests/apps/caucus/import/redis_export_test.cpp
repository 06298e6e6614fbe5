// Imports small chats from a fake Redis into a fake node.
#include "model/ids.hpp"
#include "model/limits.hpp"
#include "tests/fixtures/cli/fake_import_node.hpp"

#include <doctest/doctest.h>

#include <algorithm>
#include <fnmatch.h>
#include <stdexcept>

namespace redis_export_test {

using namespace caucus;
using namespace caucus::cli;

namespace {

using names = std::vector<std::string>;
using members = std::set<std::string>;

std::string hash_with(std::string_view memory_kib) {
  return "$argon2id$v=19$m=" + std::string{memory_kib}
         + ",t=2,p=1$MDEyMzQ1Njc4OWFiY2RlZg"
           "$eHh4eHh4eHh4eHh4eHh4eHh4eHh4eHh4eHh4eHh4eHg";
}

redis_response list_of(const names& texts) {
  redis_response response;
  for (const auto& text : texts)
    response.list.push_back({text});
  return response;
}

/// A fake Redis with the commands that an import needs. SCAN and SSCAN return
/// one element at a time, and the first one twice, as Redis may.
struct fake_redis {
  redis_response operator()(const names& command) {
    const auto& op = command[0];
    if (op == "SCAN") {
      names keys;
      const auto add = [&](const char* type, const auto& values) {
        for (const auto& [key, value] : values)
          if (command[5] == type
              && fnmatch(command[3].c_str(), key.c_str(), 0) == 0)
            keys.push_back(key);
      };
      add("zset", sorted_sets);
      add("hash", hashes);
      add("set", sets);
      add("string", strings);
      add("list", lists);
      return page(keys, command[1]);
    }
    if (op == "GET")
      return {strings[command[1]]};
    if (op == "SSCAN")
      return sets.contains(command[1]) ? page(sets[command[1]], command[2])
                                       : page({}, "0");
    if (op == "HGET")
      return {hashes[command[1]][command[2]]};
    REQUIRE(op == "ZRANGEBYSCORE");
    return range(sorted_sets[command[1]], command[2], std::stoul(command[6]),
                 std::stoul(command[7]));
  }

  static redis_response page(const names& all, const std::string& cursor) {
    const auto at = std::stoul(cursor);
    redis_response result;
    result.list.push_back({at + 1 < all.size() ? std::to_string(at + 1) : "0"});
    result.list.push_back(at < all.size() ? list_of({all[at], all.front()})
                                          : redis_response{});
    return result;
  }

  using sorted_set = std::vector<std::pair<double, std::string>>;

  static redis_response range(const sorted_set& all, const std::string& from,
                              std::size_t skip, std::size_t count) {
    const auto low = from == "-inf" ? -1e300 : std::stod(from);
    names found;
    for (const auto& [score, member] : all) {
      if (score < low || (skip > 0 && skip-- > 0))
        continue;
      if (found.size() == 2 * count)
        break;
      found.push_back(member);
      found.push_back(std::to_string(score));
    }
    return list_of(found);
  }

  std::map<std::string, sorted_set> sorted_sets;
  std::map<std::string, names> sets;
  std::map<std::string, names> lists;
  std::map<std::string, std::string> strings;
  std::map<std::string, std::map<std::string, std::string>> hashes;
};

std::vector<old_post> read_all(chat_export& from, std::size_t room = 0) {
  std::vector<old_post> posts;
  from.read(room, [&](old_record record) {
    if (auto* post = std::get_if<old_post>(&record))
      posts.push_back(std::move(*post));
  });
  return posts;
}

std::unique_ptr<chat_export> open_chat(fake_redis& redis,
                                       const redis_layout& layout = {}) {
  return open_redis([&redis](const names& command) { return redis(command); },
                    layout, {});
}

struct imported : test::fake_import_node {
  explicit imported(fake_redis redis, const redis_layout& layout = {}) {
    summary = run(*open_chat(redis, layout));
  }

  import_summary summary;
};

/// Returns the data as `caucus-redis` writes it.
fake_redis our_chat() {
  fake_redis redis;
  redis.hashes["user:ann"]
    = {{"password", hash_with("65536")}, {"name", "Ann"}};
  redis.hashes["user:ann:presence"] = {{"status", "online"}};
  redis.hashes["user:bob"] = {{"password", hash_with("65536")}};
  redis.hashes["user:cat"] = {{"password", hash_with("65536")}};
  redis.hashes["chat:room:tea:info"]
    = {{"kind", "group"}, {"title", "Tea"}, {"owner", "ann"}};
  redis.sets["chat:room:tea:members"] = {"ann", "bob"};
  redis.sorted_sets["chat:room:tea:read"] = {{1, "ann"}};
  redis.hashes["chat:room:d:ann:bob:info"]
    = {{"kind", "direct"}, {"owner", "ann"}};
  redis.sorted_sets["chat:room:d:ann:bob"] = {
    {1678901234.5, R"({"user":"ann","msg":"Hi","cid":"c1"})"},
    {1678901235.25,
     R"({"user":"bob","msg":"Look","cid":"c2","body":{"x":1,"text":"Look"}})"}};
  return redis; // the room `tea` has no messages
}

} // namespace

TEST_CASE("a chat of caucus-redis keeps its ids, accounts and messages") {
  const imported node{our_chat()};
  CHECK(node.summary.to_text()
        == "in the source: 3 users and 2 messages, in 2 conversations\n"
           "new: 3 users and 2 messages, in 2 conversations\n");
  const auto& tea = node.conversations.at("a:tea");
  CHECK(tea.title == "Tea");
  CHECK(tea.owners == names{"ann"});
  CHECK(tea.members == members{"ann", "bob"});
  CHECK(node.users.at("ann").name == "Ann");
  CHECK(node.users.at("cat").password_hash == hash_with("65536"));
  REQUIRE(node.history("d:ann:bob") == names{"ann: Hi", "bob: Look"});
  const auto& messages = node.conversations.at("d:ann:bob").messages;
  CHECK(messages[0].cid == "c1");
  CHECK(messages[1].body == R"({"x":1,"text":"Look"})");
}

TEST_CASE("rooms of other applications get only their listed members") {
  fake_redis redis;
  redis.sorted_sets["chat:room:123"]
    = {{1678901234, R"({"user":"Bob","msg":"Hello Alice!","cid":"browser"})"},
       {1678901235, R"({"user":"Alice","msg":"Hello","cid":"browser"})"},
       {1678901236, R"({"user":7,"msg":"Number","cid":"browser"})"}};
  redis.sets["chat:room:123:members"] = {"Dan"};
  redis.hashes["user:Alice"] = {{"password", hash_with("262144")}};
  redis.hashes["user:Bob"] = {{"password", "$2b$10$x"}};
  imported node{redis};
  const auto& room = node.conversations.at("a:123");
  CHECK(room.title == "123");
  CHECK(room.members == members{"Dan"});
  CHECK(room.messages.size() == 3);
  for (const auto& [user, account] : node.users)
    CHECK(account.password_hash.empty());
  CHECK(node.summary.extras_left_out["passwords with an unsupported hash"]
        == 2);
}

TEST_CASE("a message may name its author by number or by name") {
  fake_redis redis;
  redis.hashes["user:1"] = {{"username", "ann"}};
  redis.sorted_sets["chat:room:0"]
    = {{1, R"({"user":1,"msg":"a"})"}, {2, R"({"user":"ann","msg":"b"})"}};
  CHECK(imported{redis}.history("a:0") == names{"ann: a", "ann: b"});
}

TEST_CASE("fields and keys may have other names") {
  fake_redis redis;
  redis.sorted_sets["app/tea"] = {{1, R"({"from":"ann","text":"Hi"})"}};
  const imported node{redis, {"app/*", "from", "text"}};
  CHECK(node.history("a:" + derive_id("app/tea", "app/tea"))
        == names{"ann: Hi"});
  CHECK_THROWS_AS(open_chat(redis, {"other*", "from", "text"}),
                  std::runtime_error);
}

TEST_CASE("scores are timestamps in seconds or in smaller units") {
  fake_redis redis;
  const std::string member = R"({"user":"ann","msg":")";
  auto& room = redis.sorted_sets["chat:room:1"];
  for (const double score :
       {-5.0, 0.0, 1678901234.0, 1678901234567.0, 1678901234567890.0, 1e308})
    room.emplace_back(score, member + std::to_string(score) + "\"}");
  auto from = open_chat(redis);
  const auto posts = read_all(*from);
  REQUIRE(posts.size() == 3);
  CHECK(posts[0].ts == 1678901234000);
  CHECK(posts[1].ts == 1678901234567);
  CHECK(posts[2].ts == 1678901234568);
  CHECK(imported{redis}.summary.messages.left_out
        == reason_counts{{"messages whose score is not a timestamp", 3}});
}

TEST_CASE("entries that cannot be imported are counted") {
  fake_redis redis;
  redis.sorted_sets["chat:room:1"] = {{1, "plain text"},
                                      {2, R"(["ann","Hi"])"},
                                      {3, R"({"msg":"Hi"})"},
                                      {4, R"({"user":"ann"})"},
                                      {5, R"({"user":"ann","msg":{}})"},
                                      {6, R"({"user":"ann","msg":"Hi"})"}};
  redis.sorted_sets["chat:room:1"].emplace_back(
    7, R"({"user":"ann","msg":"Hi","x":)" + std::string(200'000, '[')
         + std::string(200'000, ']') + '}');
  redis.lists["chat:room:2"] = {"Hi"};
  auto summary = imported{redis}.summary;
  CHECK(summary.messages.added == 1);
  CHECK(summary.messages.left_out
        == reason_counts{
          {"messages that are not JSON objects, or nested too deep", 3},
          {"messages without the field user", 1},
          {"messages without the field msg", 2}});
  CHECK(summary.extras_left_out["lists and streams with a key like chat:room:*"]
        == 1);
}

TEST_CASE("each name becomes a valid and unique user id") {
  fake_redis redis;
  redis.sets["chat:room:1:members"]
    = {"Bob Jones", "Bob_Jones", "..", std::string(300, 'x'), "ann~1"};
  redis.sorted_sets["chat:room:1"] = {};
  const auto first = open_chat(redis);
  std::set<std::string> ids;
  for (const auto& user : first->users.all()) {
    CHECK(valid_user_id(user.user));
    ids.insert(user.user);
  }
  CHECK(ids.size() == 5);
  CHECK(ids.contains("Bob_Jones"));
  // Another user's name equals the id that was generated for `Bob Jones`.
  const auto bob = first->users.find("Bob Jones")->user;
  redis.sets["chat:room:1:members"] = {"Bob Jones", bob};
  const auto second = open_chat(redis);
  CHECK(second->users.find("Bob Jones")->user == bob);
  CHECK(second->users.find(bob)->user != bob);
}

TEST_CASE("a large room is read in pages, although many scores are equal") {
  fake_redis redis;
  auto& room = redis.sorted_sets["chat:room:1"];
  for (int i = 0; i < 4500; ++i)
    room.emplace_back(1000 + i / 1500,
                      R"({"user":"ann","msg":")" + std::to_string(i) + "\"}");
  auto from = open_chat(redis);
  const auto posts = read_all(*from);
  REQUIRE(posts.size() == 4500);
  for (int i = 0; i < 4500; ++i)
    CHECK(posts[i].text == std::to_string(i));
}

} // namespace redis_export_test
