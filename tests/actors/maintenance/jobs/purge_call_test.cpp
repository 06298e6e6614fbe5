// Tests when a purge, an operator's request to erase deleted data from disk,
// counts as finished.
#include "actors/maintenance/jobs/purge_call.hpp"
#include "actors/maintenance/jobs/removal_wait.hpp"

#include <doctest/doctest.h>

namespace purge_call_test {

using namespace caucus;

namespace {

const node_id one{1};
const node_id two{2};

node_jobs replica_at(std::uint64_t applied, bool pending) {
  return {.purges = {{shard_id{3}, log_index{applied}, pending}}};
}

/// A purge of deleted data that started at Raft log index 10 in every shard.
/// The first of two nodes has finished.
struct started_call : purge_call {
  started_call() : purge_call({one, two}, 0) {
    for (const auto shard : shards_to_start(0))
      started(shard, log_index{10});
    heard(one, replica_at(10, false), 0);
  }
  purge_outcome second(mono_ms now = 0) const {
    return report(now).value().nodes.at(1).outcome;
  }
};

} // namespace

TEST_CASE_FIXTURE(
  started_call,
  "a node is done when it has applied the purge and carried it out") {
  CHECK(nodes_to_ask() == std::vector{two});
  CHECK_FALSE(report(0));
  heard(two, replica_at(9, false), 0);
  CHECK_FALSE(report(0));
  heard(two, replica_at(10, true), 0);
  CHECK_FALSE(report(0));
  heard(two, replica_at(11, false), 0);
  CHECK(second() == purge_outcome::done);
  CHECK(report(0)->missing.empty());
}

TEST_CASE_FIXTURE(
  started_call,
  "the answer names a node that is away, has failed or is too slow") {
  CHECK(second(in_ms(limits::purge_time)) == purge_outcome::working);
  unreachable(two);
  CHECK(second() == purge_outcome::away);
  auto response = replica_at(10, true);
  response.problem = "no room";
  heard(two, response, 0);
  CHECK(second() == purge_outcome::failed);
  CHECK(report(0)->nodes.at(1).problem == "no room");
}

TEST_CASE_FIXTURE(started_call, "a purge waits only for older files") {
  auto response = replica_at(12, false);
  response.released_files = {{shard_id{3}, log_index{9}}};
  heard(two, response, 0);
  CHECK_FALSE(report(0));
  auto leader = response;
  leader.file_problem = "the store is away";
  heard(one, leader, 0);
  heard(two, response, 0);
  CHECK(second() == purge_outcome::failed);
  response.released_files = {{shard_id{3}, log_index{11}}};
  heard(two, response, 0);
  CHECK(second() == purge_outcome::done);
}

TEST_CASE_FIXTURE(started_call,
                  "a purge waits for the next check of partial uploads") {
  auto response = replica_at(10, false);
  response.parts_unchecked_ms = 50;
  heard(two, response, 100);
  heard(two, response, 140);
  CHECK_FALSE(report(140));
  SUBCASE("the check runs") {
    heard(two, response, 160);
    CHECK(second() == purge_outcome::done);
  }
  SUBCASE("the wait times out") {
    response.parts_unchecked_ms = in_ms(limits::purge_parts_wait);
    heard(two, response, 160);
    CHECK(second() == purge_outcome::failed);
  }
}

TEST_CASE("a purge waits for account deletions") {
  removal_wait wait{0};
  REQUIRE(wait.begin_round(0));
  REQUIRE(wait.begin_round(1));
  wait.heard(two, {.has_sweeps = true});
  auto expected = purge_outcome::done;
  SUBCASE("until two rounds find none") {
    CHECK(wait.begin_round(2));
    CHECK(wait.begin_round(3));
    CHECK_FALSE(wait.begin_round(4));
  }
  SUBCASE("or says that it has given up") {
    CHECK_FALSE(wait.begin_round(in_ms(limits::purge_removal_wait)));
    expected = purge_outcome::failed;
  }
  purge_report report{.nodes = {{two, purge_outcome::done}}};
  wait.amend(report);
  CHECK(report.nodes.at(0).outcome == expected);
}

TEST_CASE("a shard without a leader is given up and named") {
  purge_call call{{one}, 0};
  for (const auto shard : call.shards_to_start(0))
    if (shard != shard_id{3})
      call.started(shard, log_index{10});
  CHECK(call.shards_to_start(0) == std::vector{shard_id{3}});
  CHECK(call.shards_to_start(in_ms(limits::purge_leader_wait)).empty());
  call.heard(one, replica_at(0, false), 0);
  CHECK(call.report(0).value().missing == std::vector{shard_id{3}});
}

} // namespace purge_call_test
