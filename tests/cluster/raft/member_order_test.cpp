// Tests that a Raft group's members keep their order, because C-Raft tracks
// their progress by list position (G12 in docs/internals/raft_engine.md).
#include "cluster/raft/guards.hpp"

#include <doctest/doctest.h>

#include <string>

namespace member_order_test {

using namespace caucus;
using namespace caucus::replication;

namespace {

std::vector<member> voters(std::vector<std::uint64_t> ids) {
  std::vector<member> out;
  for (auto id : ids)
    out.push_back({replica_id{id}, true});
  return out;
}

std::string order(const std::optional<std::vector<member>>& who) {
  std::string out;
  for (const auto& one : who.value_or(std::vector<member>{}))
    out += std::to_string(one.id.value()) + (one.voter ? "v" : "s");
  return out;
}

} // namespace

TEST_CASE("remaining members keep their order, and new ones come last") {
  auto wanted = voters({4, 3, 1});
  CHECK(order(in_order(voters({1, 2, 3}), wanted)) == "1v3v4v");
}

TEST_CASE("members get the requested roles") {
  auto wanted = voters({2, 1});
  wanted.back().voter = false;
  CHECK(order(in_order(voters({1, 2}), wanted)) == "1s2v");
}

TEST_CASE("empty groups, duplicates and members without an id are refused") {
  CHECK_FALSE(in_order(voters({1}), {}));
  CHECK_FALSE(in_order(voters({1}), voters({1, 1})));
  CHECK_FALSE(in_order(voters({1}), voters({1, 2, 2})));
  CHECK_FALSE(in_order(voters({1}), voters({1, 0})));
}

} // namespace member_order_test
