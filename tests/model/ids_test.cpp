// Tests the rules for ids and names.
#include "model/ids.hpp"
#include "model/limits.hpp"
#include "model/snowflake.hpp"

#include <doctest/doctest.h>

#include <set>
#include <string>

namespace ids_test {

using namespace caucus;

TEST_CASE("e-mail addresses and the ids of Auth0 are user ids") {
  for (const auto* name : {"ann", "Ann", "0.a_b-c", "ann+work@example.org",
                           "auth0|5f7c8ec7", "a=~", "...", "-", "@"})
    CHECK(valid_user_id(name));
  for (const auto* name :
       {"", ".", "..", "a:b", "a/b", "a b", "a%b", "\xC3\xA9"})
    CHECK_FALSE(valid_user_id(name));
  CHECK(valid_user_id(std::string(limits::user_bytes_max, 'a')));
  CHECK_FALSE(valid_user_id(std::string("a\0b", 3)));
  CHECK_FALSE(valid_user_id(std::string(limits::user_bytes_max + 1, 'a')));
}

TEST_CASE("registered names are lower-case and start with a letter or digit") {
  CHECK(valid_own_name("ann"));
  CHECK(valid_own_name("0.a_b-c"));
  CHECK(valid_own_name(std::string(limits::user_bytes_max, 'a')));
  for (const auto* name : {"", "Ann", ".ann", "a@b", "a|b", "a:b"})
    CHECK_FALSE(valid_own_name(name));
  CHECK_FALSE(valid_own_name(std::string(limits::user_bytes_max + 1, 'a')));
}

TEST_CASE("the ids of our own conversations are valid") {
  CHECK(valid_conv_id("g:18446744073709551615"));
  user_id longest{std::string(limits::user_bytes_max, 'z')};
  CHECK(valid_conv_id(direct_conv_id(longest, longest).value()));
  CHECK_FALSE(valid_conv_id("x:1"));
  CHECK_FALSE(valid_conv_id("g:"));
  CHECK_FALSE(valid_conv_id(std::string("g:\0", 3)));
}

TEST_CASE("a direct conversation has the same id for both users") {
  user_id ann{"ann"};
  user_id bob{"bob"};
  CHECK(direct_conv_id(ann, bob) == direct_conv_id(bob, ann));
  CHECK(direct_conv_id(ann, ann).value() == "d:ann:ann");
}

TEST_CASE("a direct conversation's id contains its users") {
  const user_id ann{"ann"};
  const user_id bob{"bob"};
  const auto pair = direct_conv_id(bob, ann);
  CHECK(participants_of(pair) == std::vector{ann, bob});
  CHECK(peer_in(pair, ann) == bob);
  CHECK(peer_in(pair, bob) == ann);
  CHECK(peer_in(pair, user_id{"eve"}) == user_id{});
  CHECK(participants_of(direct_conv_id(ann, ann)) == std::vector{ann});
  CHECK(peer_in(direct_conv_id(ann, ann), ann) == ann);
  for (const auto* other : {"g:ann:bob", "d:ann", "d:", "g:1", ""}) {
    CAPTURE(other);
    CHECK(participants_of(conv_id{other}).empty());
    CHECK(peer_in(conv_id{other}, ann) == user_id{});
  }
}

TEST_CASE("only a random group id is a secret") {
  CHECK(is_secret(conv_id{"g:qwertyuiopasdfghjklzxc"}));
  CHECK_FALSE(is_secret(conv_id{"d:ann:bob"}));
  CHECK_FALSE(is_secret(conv_id{"a:qwertyuiopasdfghjklzxc"}));
  CHECK(is_named(conv_id{"a:order-1234"}));
  CHECK_FALSE(is_named(conv_id{"g:a:b"}));
}

TEST_CASE("the stable hash never changes") {
  CHECK(stable_hash("") == 17058014651485797458ULL);
  CHECK(stable_hash("d:ann:bob") != stable_hash("d:ann:boc"));
}

TEST_CASE("conversations are spread over all shards") {
  std::set<shard_id> used;
  for (std::uint64_t i = 0; i < 1000; ++i)
    used.insert(shard_of(conv_id{"g:" + std::to_string(i)}));
  CHECK(used.size() == limits::shard_count);
}

TEST_CASE("a snowflake contains its time and sorts by it") {
  auto now = snowflake::epoch_ms + 123'456'789;
  auto id = snowflake::make(now, node_id{1023}, 4095);
  CHECK(snowflake::time_of(id) == now);
  CHECK(snowflake::make(now + 1, node_id{0}, 0) > id);
  CHECK(snowflake::time_of(snowflake::make(0, node_id{0}, 0))
        == snowflake::epoch_ms);
}

} // namespace ids_test
