// Tests cluster/health/.
#include "cluster/health/health.hpp"
#include "cluster/health/readiness.hpp"
#include "cluster/health/stop_rules.hpp"
#include "cluster/rollback/rollback_detector.hpp"
#include "model/limits.hpp"

#include <doctest/doctest.h>

namespace health_test {

using namespace caucus;
using namespace caucus::cluster;
using phrases = std::vector<std::string>;

const node_id one{1}, two{2}, three{3}, four{4}, five{5};

const auto keep_running = std::string{find_check("under_replicated").advice};

/// Three nodes, which all vote in all Raft groups.
struct trio : health_facts {
  trio() {
    nodes = {{one}, {two}, {three}};
    groups.assign(limits::raft_group_count, {{{one}, {two}, {three}}});
    replace_after = std::chrono::minutes{10};
    map.placement = {{shard_id{0}, {one, two, four}}};
  }

  void set_state(std::size_t index, voter_state state) {
    nodes[index].is_up = state != voter_state::down;
    nodes[index].has_low_disk = state == voter_state::low_disk;
    for (auto& group : groups)
      group.voters[index].state = state;
  }

  [[nodiscard]] health_report evaluate() const {
    return evaluate_health(*this);
  }

  readiness_facts here{3, 3, limits::shard_count};
  cluster_map map;
};

// -- cluster health status ----------------------------------------------------

TEST_CASE_FIXTURE(
  trio, "the weakest Raft group determines the cluster's fault tolerance") {
  CHECK(evaluate().level == health_level::ok);
  CHECK(evaluate().summary == "survives the failure of 1 node");
  groups[7].voters[2].state = voter_state::behind;
  CHECK(evaluate().summary == "has no fault tolerance");
  CHECK(evaluate().problems == phrases{"node 3 is catching up"});
  groups[7].voters.pop_back();
  CHECK(evaluate().survives.nodes == 0);
  CHECK(evaluate().level == health_level::warning);
  CHECK(evaluate().problems == phrases{"only two replicas of 1 shard"});
}

TEST_CASE_FIXTURE(trio, "a single node is ok, and a pair is a warning") {
  nodes.pop_back();
  groups.assign(1, {{{one}, {two}}});
  CHECK(evaluate().level == health_level::warning);
  CHECK(evaluate().advice.back().starts_with("start another node"));
  nodes.pop_back();
  groups[0].voters.pop_back();
  lacks_backups = true;
  CHECK(evaluate().advice.at(0).starts_with("to survive a disk failure"));
  CHECK(evaluate().level == health_level::ok);
}

TEST_CASE_FIXTURE(
  trio, "a zone may fail if the other zones have a quorum of every group") {
  nodes = {{one, "a"}, {two, "b"}, {three, "c"}, {four, "a"}, {five, "b"}};
  groups.back().voters = {{one}, {two}, {three}, {four}, {five}};
  CHECK(evaluate().summary == "survives the failure of 1 node or 1 zone");
  groups.back().voters[4].state = voter_state::behind;
  CHECK(evaluate().summary
        == "survives the failure of 1 node, but not of a zone");
  groups.back().voters[4].state = voter_state::ready;
  nodes[2].zone = "a";
  CHECK(evaluate().level == health_level::warning);
  CHECK(evaluate().advice.back() == "start a node in a third zone");
  nodes[1].zone = nodes[4].zone = "a";
  CHECK(evaluate().level == health_level::ok);
}

TEST_CASE_FIXTURE(trio,
                  "the advice never suggests starting a quarantined node") {
  set_state(0, voter_state::down);
  const auto problem = describe_quarantine(one, quarantine_cause::rolled_back);
  nodes[1].problems.push_back(problem);
  CHECK(evaluate().advice
        == phrases{
          "replace node 1: stop it, move its data directory aside, and start "
          "it again. Stop or remove no other node until it has caught up"});
}

TEST_CASE_FIXTURE(
  trio,
  "the advice for a dead node says whether self-healing will replace it") {
  set_state(0, voter_state::down);
  CHECK(evaluate().level == health_level::warning);
  CHECK(
    evaluate().advice
    == phrases{"start node 1, or add a new node to replace it", keep_running});
  nodes.push_back({four});
  CHECK(evaluate().advice.at(0).ends_with("down for 10 minutes"));
  nodes[0].is_superseded = true;
  CHECK(evaluate().problems.at(0) == "node 1 is being replaced");
  replace_after = {};
  CHECK(evaluate().advice.at(0).starts_with("resume self-healing"));
}

TEST_CASE_FIXTURE(trio, "only a lost quorum points to `admin recover`") {
  const auto advises_recovery = [this] {
    CHECK(evaluate().level == health_level::critical);
    return evaluate().advice.back().find("`caucus admin recover`")
           != std::string::npos;
  };
  groups.back().has_leader = false;
  CHECK(evaluate().problems == phrases{"no leader for the control group"});
  CHECK_FALSE(advises_recovery());
  groups.back().has_leader = true;
  set_state(0, voter_state::down);
  set_state(1, voter_state::low_disk);
  CHECK_FALSE(advises_recovery());
  set_state(1, voter_state::down);
  CHECK(advises_recovery());
}

TEST_CASE_FIXTURE(trio, "rebalancing, files and backups cause warnings, and a "
                        "second cluster is critical") {
  lacks_file_store = true;
  CHECK(evaluate().level == health_level::ok);
  CHECK(evaluate().advice.at(0).starts_with("file uploads need a bucket"));
  nodes[2].files_problem = "it belongs to another cluster";
  nodes[2].backup_problem = "the last backup has failed";
  unsettled = 1;
  CHECK(evaluate().level == health_level::warning);
  CHECK(evaluate().problems.size() == 3);
  nodes[1].other_cluster = "10.0.0.9:7600";
  CHECK(evaluate().level == health_level::critical);
}

TEST_CASE_FIXTURE(trio, "equal causes are one problem that names the hosts") {
  nodes[0].host = "a:1";
  nodes[2].host = "c:1";
  nodes[1].problems = {{"", "use a key"}};
  CHECK(evaluate().level == health_level::ok);
  nodes[0].problems = nodes[2].problems
    = {{"push fails: 403", "check the key"}};
  CHECK(evaluate().level == health_level::warning);
  CHECK(evaluate().problems
        == phrases{"node 1 (a:1), node 3 (c:1): push fails: 403"});
  CHECK(evaluate().advice == phrases{"check the key", "use a key"});
  set_state(0, voter_state::down);
  set_state(2, voter_state::down);
  CHECK(evaluate().problems.at(1) == "node 1 (a:1), node 3 (c:1) are down");
}

TEST_CASE_FIXTURE(trio, "a leader that cannot store a message is critical") {
  SUBCASE("stalled") {
    groups[3].is_stalled = true;
    CHECK(evaluate().survives.nodes == 0);
    CHECK_FALSE(find_stop_obstacles(*this, four).empty());
  }
  SUBCASE("full") {
    groups[3].has_full_leader = true;
  }
  CHECK(evaluate().level == health_level::critical);
}

TEST_CASE_FIXTURE(trio, "only uploads that used to work cause a warning") {
  has_local_file_store = true;
  CHECK(evaluate().level == health_level::warning);
  nodes.resize(1);
  groups.assign(1, {{{one}}});
  CHECK(evaluate().level == health_level::ok);
}

TEST_CASE_FIXTURE(trio,
                  "a node of the previous release reports unnamed problems") {
  nodes[1].problems = {{"messages are blocked", "fix it", {}, true}};
  CHECK(evaluate().checks
        == std::set<failing_check>{{"unnamed", health_level::critical, two}});
}

TEST_CASE_FIXTURE(trio,
                  "a corrupt node is no spare, and only it may be stopped") {
  nodes[0].problems = {make_problem("database_corrupt", {{"cause", "7.sst"}})};
  CHECK(evaluate().level == health_level::warning);
  CHECK(evaluate().survives.nodes == 0);
  CHECK(evaluate().advice.at(0).starts_with("replace node 1"));
  CHECK(find_stop_obstacles(*this, one).empty());
  CHECK(find_stop_obstacles(*this, three)
        == phrases{"node 1: the database is corrupt: 7.sst"});
  CHECK_FALSE(find_stop_obstacles(*this, std::nullopt).empty());
}

TEST_CASE_FIXTURE(trio, "the advice never discards the last copy of a shard") {
  nodes.resize(1);
  groups.assign(1, {{{one}}});
  nodes[0].problems = {make_problem("database_corrupt", {{"cause", "7.sst"}})};
  CHECK(evaluate().level == health_level::critical);
  REQUIRE(evaluate().advice.size() == 1);
  CHECK(evaluate().advice[0].starts_with("keep the data directory"));
}

TEST_CASE_FIXTURE(trio,
                  "nodes that each differ in another shard have lost no data") {
  for (auto& node : nodes)
    node.problems = {make_problem(
      "replica_differs", {{"shards", std::to_string(node.node.value())}})};
  CHECK(evaluate().level == health_level::warning);
}

TEST_CASE_FIXTURE(trio,
                  "stopping one of three corrupt nodes improves nothing") {
  set_state(0, voter_state::down);
  nodes[1].problems = {make_problem("database_corrupt", {{"cause", "7.sst"}})};
  CHECK(evaluate().level == health_level::warning);
  nodes[2].problems = nodes[1].problems;
  CHECK(evaluate().level == health_level::critical);
}

TEST_CASE_FIXTURE(trio,
                  "a quorum cannot depend on a node with a slow network") {
  nodes[0].problems = {make_problem("network_slow")};
  CHECK(evaluate().survives.nodes == 0);
  CHECK(find_stop_obstacles(*this, one).empty());
  CHECK_FALSE(find_stop_obstacles(*this, two).empty());
}

TEST_CASE_FIXTURE(trio, "each check in the table has its declared effects") {
  std::set<std::string_view> names;
  for (const auto& check : check_table::rows) {
    CAPTURE(std::string{check.name});
    CHECK(names.insert(check.name).second);
    CHECK_FALSE(check.cause.empty());
    CHECK_FALSE(check.advice.empty());
    nodes[1].problems = {{check.severity == health_level::ok ? "" : "cause",
                          "advice",
                          {},
                          check.severity == health_level::critical,
                          std::string{check.name}}};
    CHECK(evaluate().level == check.severity);
    CHECK(evaluate().checks
          == std::set<failing_check>{{check.name, check.severity, two}});
    CHECK(find_stop_obstacles(*this, one).empty()
          == (check.on_stop == stop_effect::none));
  }
}

TEST_CASE("a placeholder's value is inserted as it is") {
  CHECK(fill_in("{a} and {b}", {{"a", "{b}"}, {"b", "}"}}) == "{b} and }");
}

// -- stopping a node ----------------------------------------------------------

TEST_CASE_FIXTURE(
  trio, "a node may be stopped if the other ready voters are a quorum") {
  CHECK(find_stop_obstacles(*this, std::nullopt).empty());
  groups[1].voters[2].state = voter_state::behind;
  CHECK(find_stop_obstacles(*this, one) == phrases{"node 3 is catching up"});
  CHECK(find_stop_obstacles(*this, std::nullopt).size() == 1);
  CHECK(find_stop_obstacles(*this, three).empty());
  CHECK(find_stop_obstacles(*this, four).empty()); // node four is not a voter
}

TEST_CASE_FIXTURE(
  trio, "a group with no leader or fewer than three voters forbids a stop") {
  groups.assign(1, {{}, false});
  for (const auto node : {one, two, three}) {
    CHECK(find_stop_obstacles(*this, one).size() == 1);
    groups[0].voters.push_back({node});
    groups[0].has_leader = true;
  }
}

// -- readiness ----------------------------------------------------------------

constexpr auto patience = in_ms(limits::startup_grace);

TEST_CASE(
  "lost shards leave a node ready, unless it is in the minority partition") {
  CHECK(evaluate_readiness({6, 4, 53}).is_ready);
  CHECK(evaluate_readiness({6, 4, 53}).limitation
        == "no leader for 11 of 64 shards");
  CHECK(evaluate_readiness({3, 2, 0}).is_ready); // during elections
  CHECK(evaluate_readiness({6, 3, 30}).is_ready);
  // The node reaches only 3 of 7 nodes, but is ready because all 64 shards have
  // a leader.
  CHECK(evaluate_readiness({7, 3, 64}).is_ready);
  CHECK_FALSE(evaluate_readiness({6, 2, 11}).is_ready);
  CHECK_FALSE(evaluate_readiness({2, 1, 0}).is_ready);
}

TEST_CASE_FIXTURE(trio,
                  "stalled disks never make all nodes of a cluster unready") {
  here.has_stalled_disk = true;
  CHECK(evaluate_readiness(here).is_ready);
  CHECK(evaluate_readiness(here).limitation == "the disk is stalled");
  here.has_healthy_peer = true;
  CHECK_FALSE(evaluate_readiness(here).is_ready);
}

TEST_CASE_FIXTURE(trio, "a node that drains or catches up is not ready") {
  SUBCASE("drains") {
    here.is_draining = true;
  }
  SUBCASE("catches up") {
    here.has_caught_up = false;
  }
  CHECK_FALSE(evaluate_readiness(here).is_ready);
}

TEST_CASE_FIXTURE(trio,
                  "each group must have seen a restarted node up to date") {
  catch_up_watch watch{one, false};
  groups[0].voters[0].state = voter_state::behind;
  CHECK_FALSE(watch.update(here, groups, map, 0));
  CHECK_FALSE(watch.update(here, groups, map, 100 * patience));
  std::swap(groups[0], groups[1]);
  CHECK(watch.update(here, groups, map, 100 * patience));
}

TEST_CASE_FIXTURE(
  trio,
  "a starting node gives up on lost groups, but not while it is cut off") {
  catch_up_watch watch{one, false};
  groups.front() = groups.back() = {{}, false};
  here.has_heard_controller = false;
  for (const auto now : {mono_ms{0}, patience})
    CHECK_FALSE(watch.update({3, 1, 0}, groups, map, now));
  CHECK_FALSE(watch.update(here, groups, map, 2 * patience));
  CHECK(watch.update(here, groups, map, 3 * patience));
}

TEST_CASE_FIXTURE(
  trio, "an empty node waits for its replicas, and until no voter is dead") {
  CHECK(catch_up_watch{four, false}.update(here, groups, map, 0));
  catch_up_watch watch{four, true};
  CHECK_FALSE(watch.update(here, groups, map, 0));
  groups[0].voters[2] = {four};
  groups[1].voters[2].state = voter_state::down;
  CHECK_FALSE(watch.update(here, groups, map, patience));
  groups[1].voters[2] = {four};
  CHECK(watch.update(here, groups, map, patience));
}

TEST_CASE_FIXTURE(
  trio, "without self-healing, an empty node waits only for a wiped voter") {
  here.is_healing_paused = true;
  set_state(2, voter_state::down);
  map.placement = {{shard_id{0}, {one, two, three}}};
  map.nodes = {{.node = three, .is_superseded = true}};
  catch_up_watch watch{four, true};
  for (const auto now : {mono_ms{0}, patience})
    CHECK_FALSE(watch.update(here, groups, map, now));
  map.nodes[0].is_superseded = false;
  CHECK(watch.update(here, groups, map, patience));
}

} // namespace health_test
