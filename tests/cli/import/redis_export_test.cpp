// Reads small chats from a fake Redis.
#include "cli/import/chat_export.hpp"
#include "model/ids.hpp"
#include "model/limits.hpp"

#include <doctest/doctest.h>

#include <algorithm>
#include <stdexcept>

namespace redis_export_test {

using namespace caucus;
using namespace caucus::cli;

namespace {

using names = std::vector<std::string>;

std::string hash_with(std::string_view memory_kib) {
  return "$argon2id$v=19$m=" + std::string{memory_kib}
         + ",t=2,p=1$MDEyMzQ1Njc4OWFiY2RlZg"
           "$eHh4eHh4eHh4eHh4eHh4eHh4eHh4eHh4eHh4eHh4eHg";
}

redis_answer list_of(const names& texts) {
  redis_answer answer;
  for (const auto& text : texts)
    answer.list.push_back({text});
  return answer;
}

/// Knows the commands that an import needs. SCAN and SSCAN answer one element
/// at a time, and the first one twice, as Redis may.
struct fake_redis {
  redis_answer operator()(const names& command) {
    const auto& op = command[0];
    if (op == "SCAN") {
      names keys;
      const auto prefix = command[3].substr(0, command[3].size() - 1);
      for (const auto& [key, value] : sorted_sets)
        if (command[5] == "zset" && key.starts_with(prefix))
          keys.push_back(key);
      for (const auto& [key, value] : hashes)
        if (command[5] == "hash" && key.starts_with(prefix))
          keys.push_back(key);
      return page(keys, command[1]);
    }
    if (op == "SSCAN")
      return sets.contains(command[1]) ? page(sets[command[1]], command[2])
                                       : page({}, "0");
    if (op == "HGET")
      return {hashes[command[1]][command[2]]};
    if (op == "ZCARD")
      return {std::to_string(sorted_sets[command[1]].size())};
    REQUIRE(op == "ZRANGEBYSCORE");
    return range(sorted_sets[command[1]], command[2], std::stoul(command[6]),
                 std::stoul(command[7]));
  }

  static redis_answer page(const names& all, const std::string& cursor) {
    const auto at = std::stoul(cursor);
    redis_answer result;
    result.list.push_back({at + 1 < all.size() ? std::to_string(at + 1) : "0"});
    result.list.push_back(at < all.size() ? list_of({all[at], all.front()})
                                          : redis_answer{});
    return result;
  }

  using sorted_set = std::vector<std::pair<double, std::string>>;

  static redis_answer range(const sorted_set& all, const std::string& from,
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
  std::map<std::string, std::map<std::string, std::string>> hashes;
};

std::vector<old_post> read_all(chat_export& from, std::size_t room = 0) {
  std::vector<old_post> posts;
  from.read(room, [&](old_post post) { posts.push_back(std::move(post)); });
  return posts;
}

std::unique_ptr<chat_export> open_chat(fake_redis& redis,
                                       const redis_layout& layout = {}) {
  return open_redis([&redis](const names& command) { return redis(command); },
                    layout);
}

/// What `caucus-redis` writes.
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
  return redis; // nobody has written to `tea`
}

} // namespace

TEST_CASE("a chat of caucus-redis keeps its ids, accounts and messages") {
  auto redis = our_chat();
  auto from = open_chat(redis);
  REQUIRE(from->rooms.size() == 2);
  CHECK(from->rooms[0].conv == "d:ann:bob");
  CHECK(from->rooms[0].owner.empty());
  CHECK(from->rooms[1].conv == "a:tea");
  CHECK(from->rooms[1].title == "Tea");
  CHECK(from->rooms[1].owner == "ann");
  CHECK(from->rooms[1].members == names{"ann", "bob"});
  REQUIRE(from->people.size() == 3); // `cat` is in no room
  CHECK(from->people[0].name == "Ann");
  CHECK(from->people[0].password_hash == hash_with("65536"));
  CHECK(from->people[2].user == "cat");
  CHECK(from->total == 2);
  const auto posts = read_all(*from);
  REQUIRE(posts.size() == 2);
  CHECK(posts[0].from == "ann");
  CHECK(posts[0].ts == 1678901234500);
  CHECK(posts[0].cid == "c1");
  CHECK(posts[0].text == "Hi");
  CHECK(posts[0].body.empty());
  CHECK(posts[1].body == R"({"x":1,"text":"Look"})");
  CHECK(from->done == 2);
  CHECK(from->left_out.empty());
  CHECK(from->is_live);
}

TEST_CASE("other programs' rooms get their authors as members") {
  fake_redis redis;
  redis.sorted_sets["chat:room:123"]
    = {{1678901234, R"({"user":"Bob","msg":"Hello Alice!","cid":"browser"})"},
       {1678901235, R"({"user":"Alice","msg":"Hello","cid":"browser"})"},
       {1678901236, R"({"user":7,"msg":"Number","cid":"browser"})"}};
  redis.sets["chat:room:123:members"] = {"Dan"};
  redis.hashes["user:Alice"] = {{"password", hash_with("262144")}};
  redis.hashes["user:Bob"] = {{"password", "$2b$10$x"}};
  auto from = open_chat(redis);
  REQUIRE(from->rooms.size() == 1);
  CHECK(from->rooms[0].conv == "a:123");
  CHECK(from->rooms[0].title == "123");
  CHECK(from->rooms[0].members == names{"7", "Alice", "Bob", "Dan"});
  for (const auto& person : from->people)
    CHECK(person.password_hash.empty());
  CHECK(from->left_out["passwords whose hash Caucus does not accept"] == 2);
  const auto posts = read_all(*from);
  REQUIRE(posts.size() == 3);
  // Their `cid` may be the same in all messages, which would be lost.
  CHECK(posts[0].cid != posts[1].cid);
  CHECK(posts[0].cid == read_all(*from)[0].cid);
}

TEST_CASE("fields and keys may have other names") {
  fake_redis redis;
  redis.sorted_sets["app/tea"] = {{1, R"({"from":"ann","text":"Hi"})"}};
  auto from = open_chat(redis, {"app/*", "from", "text"});
  CHECK(from->rooms[0].conv.starts_with("a:app_tea~"));
  CHECK(read_all(*from)[0].text == "Hi");
  CHECK_THROWS_AS(open_chat(redis, {"other*", "from", "text"}),
                  std::runtime_error);
}

TEST_CASE("scores are seconds, or smaller parts of the same time") {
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
  CHECK(from->left_out["messages whose score is not a time"] == 3);
}

TEST_CASE("what cannot be taken is counted") {
  fake_redis redis;
  redis.sorted_sets["chat:room:1"] = {{1, "plain text"},
                                      {2, R"(["ann","Hi"])"},
                                      {3, R"({"msg":"Hi"})"},
                                      {4, R"({"user":"ann"})"},
                                      {5, R"({"user":"ann","msg":{}})"},
                                      {6, R"({"user":"ann","msg":"Hi"})"}};
  auto from = open_chat(redis);
  CHECK(read_all(*from).size() == 1);
  CHECK(from->left_out["messages that are not JSON objects"] == 2);
  CHECK(from->left_out["messages without the field user"] == 1);
  CHECK(from->left_out["messages without the field msg"] == 2);
  CHECK(from->done == from->total);
}

TEST_CASE("each name becomes a valid id, and never that of somebody else") {
  fake_redis redis;
  redis.sets["chat:room:1:members"]
    = {"Bob Jones", "Bob_Jones", "..", std::string(300, 'x'), "ann~1"};
  redis.sorted_sets["chat:room:1"] = {};
  const auto first = open_chat(redis);
  std::set<std::string> ids;
  for (const auto& person : first->people) {
    CHECK(valid_user_id(person.user));
    ids.insert(person.user);
  }
  CHECK(ids.size() == 5);
  CHECK(ids.contains("Bob_Jones"));
  // Somebody takes the id of `Bob Jones` as a name.
  const auto bob
    = std::ranges::find(first->people, "Bob Jones", &old_person::name);
  REQUIRE(bob != first->people.end());
  redis.sets["chat:room:1:members"] = {"Bob Jones", bob->user};
  const auto second = open_chat(redis);
  CHECK(second->people[0].user == bob->user);
  CHECK(second->people[1].user != bob->user);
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
