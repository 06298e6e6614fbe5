// Tests the advice for faulty nodes, and the rules that keep `drain` and
// `remove` from losing data.
#include "cluster/health/loss_rules.hpp"
#include "cluster/node_label.hpp"
#include "cluster/rollback/rollback_detector.hpp"
#include "model/limits.hpp"

#include <doctest/doctest.h>

namespace repair_plan_test {

using namespace caucus;
using namespace caucus::cluster;
using phrases = std::vector<std::string>;

enum fault {
  none,
  behind,
  down,
  corrupt,
  differs,
  terminated,
  rolled_back,
  wiped,
  fault_count
};

bool runs(fault state) {
  return state == none || state == behind || state == corrupt
         || state == differs;
}

/// A cluster with a Raft group on each three of its nodes, as the first node
/// that runs sees it.
struct faulty_cluster : health_facts {
  explicit faulty_cluster(std::vector<fault> given) : faults(std::move(given)) {
    replace_after = std::chrono::minutes{10};
    for (std::uint16_t i = 0; i < faults.size(); ++i)
      nodes.push_back({.node = node_id{i},
                       .is_up = runs(faults[i]),
                       .is_superseded = faults[i] == wiped,
                       .host = "host" + std::to_string(i)});
    for (const auto& node : nodes)
      report(node.node);
    for (std::size_t i = 0; i < nodes.size(); ++i)
      add_group(i);
  }

  void report(node_id node) {
    const auto witness = std::ranges::find(nodes, true, &node_condition::is_up);
    const auto state = faults[node.value()];
    auto& own = nodes[node.value()].problems;
    if (state == corrupt)
      own.push_back(make_problem("database_corrupt", {{"cause", "7.sst"}}));
    if (state == differs)
      own.push_back(make_problem("replica_differs", {{"shards", "1"}}));
    if (witness == nodes.end() || (state != terminated && state != rolled_back))
      return;
    auto problem = state == terminated
                     ? make_problem("node_corrupt", {{"node", node_label(node)},
                                                     {"cause", "7.sst"}})
                     : describe_quarantine(node, quarantine_cause::rolled_back);
    problem.quarantined = node;
    witness->problems.push_back(problem);
  }

  void add_group(std::size_t first) {
    auto& group = groups.emplace_back();
    for (std::size_t i = first; i < first + limits::replicas_wanted; ++i) {
      const auto& node = nodes[i % nodes.size()];
      group.voters.push_back({node.node, !node.is_up ? voter_state::down
                                         : faults[node.node.value()] == behind
                                           ? voter_state::behind
                                           : voter_state::ready});
    }
    group.has_leader = !group.has_lost_quorum();
  }

  [[nodiscard]] phrases advice() const { return evaluate_health(*this).advice; }

  [[nodiscard]] std::ptrdiff_t count_steps(const std::string& begin) const {
    return std::ranges::count_if(
      advice(), [&](const auto& step) { return step.starts_with(begin); });
  }

  [[nodiscard]] phrases losses(admin_op op, std::uint16_t node) const {
    return find_losses(*this, op, node_id{node});
  }

  std::vector<fault> faults;
};

/// Checks that every group of `node` has a quorum that is up to date, and an
/// intact replica, without it.
void check_is_spare(const faulty_cluster& cluster, node_id node) {
  for (const auto& group : cluster.groups) {
    if (group.find_voter(node) == nullptr)
      continue;
    int current = 0;
    int intact = 0;
    for (const auto& voter : group.voters)
      if (const auto state = cluster.faults[voter.node.value()];
          voter.node != node) {
        current += runs(state) && state != behind ? 1 : 0;
        intact += state == none ? 1 : 0;
      }
    CHECK(current == 2);
    CHECK(intact >= 1);
  }
}

/// Whether every group would have a quorum and an intact replica, if all nodes
/// that are merely down were started.
bool can_heal(const faulty_cluster& cluster) {
  return std::ranges::all_of(cluster.groups, [&](const auto& group) {
    int able = 0;
    int intact = 0;
    for (const auto& voter : group.voters) {
      const auto state = cluster.faults[voter.node.value()];
      able += runs(state) || state == down ? 1 : 0;
      intact += state <= down ? 1 : 0;
    }
    return able >= 2 && intact >= 1;
  });
}

void check_advice(const faulty_cluster& cluster) {
  const auto replacements = cluster.count_steps("replace node");
  const auto recoveries = cluster.count_steps("stop all nodes");
  CHECK(recoveries == (can_heal(cluster) ? 0 : 1));
  CHECK(replacements + recoveries <= 1);
  if (replacements + recoveries > 0)
    CHECK(cluster.count_steps("do not stop") == 0);
  for (const auto& node : cluster.nodes) {
    const auto name = node_label(node.node);
    const auto state = cluster.faults[node.node.value()];
    if (cluster.count_steps("replace " + name) > 0) {
      CHECK(state > down);
      check_is_spare(cluster, node.node);
    }
    if (state != down)
      CHECK(cluster.count_steps("start " + name) == 0);
  }
  // Unless waiting helps, the advice must change something.
  const auto has
    = [&](fault one) { return std::ranges::count(cluster.faults, one) > 0; };
  if (has(down) && recoveries == 0)
    CHECK(cluster.count_steps("start node") > 0);
  if (!has(down) && !has(behind) && !has(wiped))
    CHECK(replacements + recoveries
          == (std::ranges::max(cluster.faults) == none ? 0 : 1));
}

TEST_CASE(
  "the advice is safe and makes progress for any faults of 3 or 4 nodes") {
  for (const std::size_t size : {3U, 4U})
    for (int number = 0; number < 1 << (3 * size); ++number) {
      static_assert(fault_count == 1 << 3);
      std::vector<fault> faults;
      for (std::size_t i = 0; i < size; ++i)
        faults.push_back(static_cast<fault>((number >> (3 * i)) % fault_count));
      CAPTURE(size);
      CAPTURE(number);
      if (std::ranges::any_of(faults, runs))
        check_advice(faulty_cluster{faults});
    }
}

TEST_CASE("a node that is down comes back before a corrupt one is replaced") {
  const faulty_cluster cluster{{corrupt, none, down}};
  CHECK(cluster.advice().at(0).starts_with("start node 2"));
  CHECK(
    cluster.advice().at(1).starts_with("keep the data directory of node 0"));
}

TEST_CASE("a node that corruption has terminated is named") {
  faulty_cluster cluster{{none, terminated, none}};
  CHECK(evaluate_health(cluster).problems.at(1)
        == "node 1 (host1) cannot run, because its database is corrupt: 7.sst");
  CHECK(evaluate_health(cluster).checks.contains(
    {"node_corrupt", health_level::warning, node_id{1}}));
  auto repaired = faulty_cluster{{none, none, none}};
  repaired.nodes[0].problems = cluster.nodes[0].problems;
  CHECK(evaluate_health(repaired).level == health_level::ok);
}

TEST_CASE("no node is replaced while the state of the others is in doubt") {
  faulty_cluster cluster{{corrupt, none, none}};
  REQUIRE(cluster.count_steps("replace node 0") == 1);
  SUBCASE("no controller") {
    cluster.has_controller = false;
  }
  SUBCASE("no reports") {
    cluster.nodes[1].has_reported = cluster.nodes[2].has_reported = false;
  }
  SUBCASE("no self-healing") {
    cluster.replace_after = {};
  }
  SUBCASE("no majority of replicas") {
    cluster.nodes[1].problems
      = {make_problem("replicas_disagree", {{"shards", "2"}})};
  }
  SUBCASE("lost commits") {
    cluster.nodes[1].problems
      = {describe_quarantine(node_id{2}, quarantine_cause::contradicted)};
  }
  CHECK(cluster.count_steps("replace") == 0);
}

TEST_CASE("the advice saves the uploads in a node's data directory") {
  for (const auto state : {down, corrupt, terminated, rolled_back, wiped}) {
    faulty_cluster cluster{{state, none, none, none}};
    cluster.nodes[0].holds_uploads = cluster.has_local_file_store = true;
    const auto advice = cluster.advice();
    CAPTURE(state);
    CHECK(std::ranges::count_if(advice,
                                [](const std::string& step) {
                                  return step.find("subdirectory `files`")
                                           != step.npos
                                         && !step.starts_with("only if");
                                })
          == 1);
    CHECK(advice.at(0).starts_with("save the uploads") == (state == corrupt));
    CHECK(cluster.count_steps("file uploads need") == 0);
  }
}

TEST_CASE("drain and remove keep the last good copy") {
  for (const auto op : {admin_op::drain, admin_op::remove}) {
    faulty_cluster cluster{{none, none, none, none}};
    CHECK(cluster.losses(op, 0).empty());
    cluster.nodes[0].holds_uploads = cluster.nodes[1].sees_store_alone = true;
    for (const std::uint16_t node : {0, 1})
      CHECK(cluster.losses(op, node).at(0).find("files move")
            != std::string::npos);
    CHECK(cluster.losses(op, 2).empty());
    cluster.nodes[1].problems
      = {describe_quarantine(node_id{2}, quarantine_cause::contradicted)};
    CHECK(
      cluster.losses(op, 2).at(0).starts_with("the replicas have diverged"));
    for (const auto last : {none, down, corrupt})
      for (const auto other : {corrupt, differs, terminated, down})
        CHECK(faulty_cluster{{last, corrupt, other}}.losses(op, 0).size() == 1);
    CHECK(faulty_cluster{{corrupt, corrupt, none}}.losses(op, 0).empty());
  }
}

TEST_CASE("remove keeps the only backups") {
  faulty_cluster cluster{{none, none, none, none}};
  cluster.nodes[0].backups = backup_place::elsewhere;
  CHECK(cluster.losses(admin_op::remove, 0).empty());
  cluster.nodes[0].backups = backup_place::own_disk;
  CHECK(
    cluster.losses(admin_op::remove, 0).at(0).starts_with("the only backups"));
  CHECK(cluster.losses(admin_op::drain, 0).empty());
  cluster.nodes[1].backups = backup_place::own_disk;
  CHECK(cluster.losses(admin_op::remove, 0).empty());
  cluster.nodes[1].backup_problem = "the disk is full";
  CHECK(cluster.losses(admin_op::remove, 0).size() == 1);
}

} // namespace repair_plan_test
