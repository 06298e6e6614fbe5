#include "actors/conversation/conversation_cache.hpp"
#include "model/limits.hpp"

#include <doctest/doctest.h>

namespace conversation_cache_test {

using namespace caucus;

namespace {

conversation_cache group_of(std::size_t count, std::uint64_t head = 0) {
  conversation_row row{.conv = conv_id{"g:1"}, .head = message_seq{head}};
  row.member_count = static_cast<std::uint32_t>(count);
  std::vector<member_row> members;
  for (std::size_t i = 0; i < count; ++i)
    members.push_back({.user = user_id{"u" + std::to_string(1000 + i)}});
  return {std::move(row), members};
}

const user_id first{"u1000"};

} // namespace

TEST_CASE("the cache holds the members of the conversation") {
  const auto log = group_of(3);
  CHECK(log.member(first) != nullptr);
  CHECK(log.member(user_id{"u1003"}) == nullptr);
  CHECK(log.member(user_id{"a"}) == nullptr);
  CHECK(log.everyone()->size() == 3);
}

TEST_CASE("only a group above the member threshold counts as large") {
  CHECK(group_of(limits::small_group_members_max).is_small());
  CHECK(!group_of(limits::small_group_members_max + 1).is_small());
}

TEST_CASE("members are listed in pages by name") {
  const auto log = group_of(5);
  const auto page = log.page({}, "u1001", 2);
  REQUIRE(page.size() == 2);
  CHECK(page[0].user.value() == "u1002");
  CHECK(page[1].user.value() == "u1003");
  CHECK(log.page({}, "u1004", 2).empty());
  CHECK(log.page({}, "", 100).size() == 5);
}

TEST_CASE(
  "an entry advances the latest seq, and changed members replace their rows") {
  auto log = group_of(2, 10);
  const member_row sender{.user = first, .read = message_seq{11}};
  const entry_result written{{message_seq{11}, message_id{77}},
                             {.members = {sender}}};
  CHECK(log.update(written).empty());
  CHECK(log.head() == message_seq{11});
  CHECK(log.row().last_id == message_id{77});
  CHECK(*log.member(first) == sender);
}

TEST_CASE("an issued id stays below the floor even if its message fails") {
  auto log = group_of(2);
  log.issued(message_id{50});
  log.issued(message_id{40});
  CHECK(log.floor() == message_id{50});
}

} // namespace conversation_cache_test
