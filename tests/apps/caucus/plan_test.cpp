// Tests how `caucus load` assigns users and conversations to connections.
#include "apps/caucus/load/day/company.hpp"
#include "apps/caucus/load/plan.hpp"

#include <doctest/doctest.h>

#include <algorithm>
#include <set>

namespace plan_test {

using namespace caucus::cli;

namespace {

load_plan plan_of(load_options options) {
  REQUIRE(complete(options).error_or("") == "");
  return make_plan(options);
}

} // namespace

TEST_CASE("each pair has its own conversation") {
  auto plan
    = plan_of({.workload = scenario::send, .connections = 6, .users = 6});
  CHECK(plan.conversations.size() == 3);
  REQUIRE(plan.speakers.size() == 6);
  for (const auto& each : plan.speakers) {
    CHECK(each.conversation == each.connection / 2);
    CHECK(each.listeners == 1);
  }
}

TEST_CASE("a single session talks to itself") {
  auto plan = plan_of({.workload = scenario::send, .connections = 1});
  REQUIRE(plan.conversations.size() == 1);
  CHECK(plan.conversations[0].direct);
  CHECK(plan.conversations[0].users == std::vector<std::size_t>{0});
  CHECK(plan.speakers[0].listeners == 0);
}

TEST_CASE("pairs with the same users share a conversation and receive more") {
  auto plan
    = plan_of({.workload = scenario::send, .connections = 8, .users = 4});
  CHECK(plan.conversations.size() == 2);
  for (const auto& each : plan.speakers)
    CHECK(each.listeners == 3);
}

TEST_CASE("a group message reaches exactly the sessions of its group") {
  for (std::size_t users : {1, 3, 10, 60, 100}) {
    auto plan = plan_of({.workload = scenario::fanout,
                         .connections = 100,
                         .users = users,
                         .members = 20});
    auto groups = std::min<std::size_t>(5, users);
    REQUIRE(plan.speakers.size() == 4 * groups);
    std::size_t heard = 0;
    for (const auto& each : plan.speakers)
      heard += each.listeners + 1;
    CHECK(heard == 4 * 100);
  }
}

TEST_CASE("groups do not share users") {
  auto plan = plan_of({.workload = scenario::fanout,
                       .connections = 90,
                       .users = 30,
                       .members = 30});
  std::set<std::size_t> seen;
  for (const auto& each : plan.conversations)
    for (auto user : each.users)
      CHECK(seen.insert(user).second);
}

TEST_CASE("remaining sessions join the last group") {
  auto plan = plan_of({.workload = scenario::fanout,
                       .connections = 25,
                       .users = 25,
                       .members = 10});
  REQUIRE(plan.speakers.size() == 8);
  CHECK(plan.speakers[0].listeners == 9);
  CHECK(plan.speakers[4].listeners == 14);
  for (auto user : plan.user_of_connection)
    CHECK(user < 25);
}

TEST_CASE("idle sessions share their users and send nothing") {
  auto plan
    = plan_of({.workload = scenario::idle, .connections = 10, .users = 3});
  CHECK(plan.user_of_connection.size() == 10);
  CHECK(plan.speakers.empty());
}

TEST_CASE(
  "every user in the scenario `day` has the same kinds of conversations") {
  const auto companies
    = plan_companies("p", {.users = habits::company_size + 1});
  REQUIRE(companies.size() == 2);
  CHECK(companies[1].size == 1);
  std::vector<double> shares(habits::company_size);
  for (const auto& room : companies[0].rooms)
    for (const auto user : room.members)
      shares[user] += room.share;
  for (const auto share : shares)
    CHECK(share == doctest::Approx(100));
}

TEST_CASE(
  "with pushes, the scenario `day` has nine offline users per online user") {
  const auto companies = plan_companies("p", {.users = 35, .push_url = "url"});
  REQUIRE(companies.size() == 2);
  std::set<std::size_t> mixed_sizes;
  for (const auto& firm : companies)
    CHECK(firm.size == 10 * firm.online.size());
  for (const auto& room : companies[0].rooms)
    if (room.online < room.members.size())
      mixed_sizes.insert(room.members.size());
  CHECK(mixed_sizes.size() == 1 + habits::groups.size());
}

TEST_CASE("--history adds that many messages per online user") {
  const auto count_messages = [](std::size_t history) {
    const auto companies = plan_companies(
      "p", {.users = 30, .history = history, .push_url = "url"});
    std::size_t sum = 0;
    for (const auto& room : companies[0].rooms)
      sum += room.history;
    return sum;
  };
  CHECK(count_messages(500) - count_messages(0) == 30 * 500);
}

} // namespace plan_test
