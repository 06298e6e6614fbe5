// Plans what an operator must do about nodes that are down, damaged or
// quarantined.
#include "cluster/health/repair_plan.hpp"

#include "cluster/health/data_faults.hpp"
#include "cluster/health/stop_rules.hpp"
#include "cluster/node_label.hpp"
#include "model/limits.hpp"
#include "support/counted_noun.hpp"

#include <algorithm>
#include <initializer_list>
#include <utility>

namespace caucus::cluster {

namespace {

// tests/process/lib/advice/operator.mjs parses every step of this file.
constexpr const char* recovery_step
  = "stop all nodes, keep all data directories, and run `caucus admin recover` "
    "with --survivor for each of them, and with --from if you have backups "
    "(docs/guides/recover.md)";

class repair_planner {
public:
  explicit repair_planner(const health_facts& facts) : facts_(facts) {}

  repair_plan plan() && {
    replace_advice({"no_quorum", "node_down", "node_corrupt",
                    "no_intact_replica", "database_corrupt",
                    "replica_differs"});
    // Both states have their own advice, which keeps every data directory.
    if (any_node(has_diverged_peer) || any_node(is_own_quarantine)) {
      replace_waiting_advice();
      return std::move(plan_);
    }
    replace_advice({"node_rolled_back"});
    if (any_group(&repair_planner::needs_recovery))
      plan_recovery();
    else if (any_group(&repair_planner::needs_stopped_node))
      plan_quorum();
    else
      plan_while_available();
    return std::move(plan_);
  }

private:
  // -- the state of a node ----------------------------------------------------

  static bool has_diverged_peer(const node_condition& node) {
    return has_diverged(node.problems);
  }

  /// A quarantined node that reports is the one that was asked. It has no
  /// links, so it knows nothing about the other nodes.
  static bool is_own_quarantine(const node_condition& node) {
    return std::ranges::any_of(node.problems, [&](const node_problem& problem) {
      return problem.quarantined == node.node;
    });
  }

  [[nodiscard]] bool any_node(bool (*matches)(const node_condition&)) const {
    return std::ranges::any_of(facts_.nodes, matches);
  }

  /// Whether a new node has joined with an empty data directory in its place.
  static bool is_gone(const node_condition& node) {
    return !node.is_up && node.is_superseded;
  }

  [[nodiscard]] bool needs_replacement(const node_condition& node) const {
    return !is_gone(node)
           && (is_damaged(facts_, node)
               || (!node.is_up
                   && find_report_about(facts_, node.node, "node_rolled_back")
                        != nullptr));
  }

  /// Whether the node is down, and is not known to be unable to return.
  [[nodiscard]] bool can_start(const node_condition& node) const {
    return !node.is_up && !is_gone(node) && !needs_replacement(node);
  }

  [[nodiscard]] bool is_voter(node_id node) const {
    return std::ranges::any_of(facts_.groups, [=](const auto& group) {
      return group.voters.empty() || group.find_voter(node) != nullptr;
    });
  }

  // -- the state of a Raft group ----------------------------------------------

  [[nodiscard]] bool
  any_group(bool (repair_planner::*matches)(const group_condition&)
              const) const {
    return std::ranges::any_of(facts_.groups, [&](const auto& group) {
      return (this->*matches)(group);
    });
  }

  /// Whether starting every node would still leave the group without a quorum,
  /// or without an intact replica.
  [[nodiscard]] bool needs_recovery(const group_condition& group) const {
    std::size_t able = 0;
    std::size_t intact = 0;
    for (const auto& voter : group.voters)
      if (const auto* node = facts_.find_node(voter.node)) {
        able += node->is_up || can_start(*node) ? 1 : 0;
        intact += is_gone(*node) || needs_replacement(*node) ? 0 : 1;
      }
    if (group.voters.empty()) // only nodes that are down know its members
      return std::ranges::none_of(facts_.nodes,
                                  [&](auto& node) { return can_start(node); })
             && std::ranges::count(facts_.nodes, false, &node_condition::is_up)
                  >= std::ptrdiff_t{limits::replicas_wanted};
    return intact == 0
           || (group.has_lost_quorum() && 2 * able <= group.voters.size());
  }

  /// Whether the group's quorum, or its only intact replica, is on nodes that
  /// are down.
  [[nodiscard]] bool needs_stopped_node(const group_condition& group) const {
    return group.has_lost_quorum()
           || std::ranges::all_of(group.voters, [&](const auto& voter) {
                const auto* node = facts_.find_node(voter.node);
                return node == nullptr || !node->is_up
                       || is_damaged(facts_, *node);
              });
  }

  /// Whether every Raft group keeps a quorum, and an intact replica that is up
  /// to date, without `node`.
  [[nodiscard]] bool may_replace(const node_condition& node) const {
    const auto is_ready = [&](const voter_condition& voter) {
      return voter.node != node.node && voter.state == voter_state::ready;
    };
    const auto can_spare = [&](const group_condition& group) {
      return group.find_voter(node.node) == nullptr
             || (2 * std::ranges::count_if(group.voters, is_ready)
                   > std::ssize(group.voters)
                 && !group.is_stalled
                 && std::ranges::any_of(group.voters, [&](const auto& voter) {
                      return is_ready(voter) && is_intact(facts_, voter);
                    }));
    };
    // Only the controller knows the other nodes' problems.
    return facts_.has_controller && facts_.replace_after.count() > 0
           && !any_node(forbids_replacement)
           && std::ranges::all_of(facts_.groups, can_spare);
  }

  static bool forbids_replacement(const node_condition& node) {
    return has_failed(node.problems, "replicas_disagree")
           || std::ranges::any_of(node.problems, [](const auto& problem) {
                return find_check(problem.check).on_stop
                       == stop_effect::forbids_stop;
              });
  }

  // -- plans for an outage ----------------------------------------------------

  void plan_recovery() {
    replace_waiting_advice();
    add(facts_.nodes.size() > 1
          ? recovery_step
          : "keep the data directory: stop the node, and run `caucusd --repair "
            "--data DIR`, which loses nothing without asking, and names the "
            "next step (docs/guides/operate.md#repair-a-damaged-store)");
  }

  void plan_quorum() {
    replace_waiting_advice();
    std::string stopped;
    for (const auto& node : facts_.nodes)
      if (can_start(node))
        stopped += (stopped.empty() ? "" : " and ") + node_label(node.node);
    if (stopped.empty())
      return add("check the nodes' logs and the network: the nodes are up, but "
                 "their replicas do not respond");
    add("start " + stopped
        + " with the existing data, or repair the network; also check the "
          "status on another node, because this node may be partitioned");
    add("only if the nodes that are down are permanently lost, "
        + std::string{recovery_step});
  }

  // -- plans for a cluster that works -----------------------------------------

  void plan_while_available() {
    for (const auto& node : facts_.nodes)
      if (can_start(node))
        plan_start(node);
    // A node that is down is replaced first, because that stops no voter.
    for (const bool is_up : {false, true})
      for (const auto& node : facts_.nodes)
        if (node.is_up == is_up && needs_replacement(node))
          plan_replacement(node);
    for (const auto& node : facts_.nodes)
      if (is_gone(node))
        plan_clean_up(node);
  }

  void plan_start(const node_condition& node) {
    const auto name = node_label(node.node);
    if (!node.holds_uploads)
      return add("start " + name + ", or " + describe_healing(node.node));
    replace_advice({"files_not_shared"}); // a migration would wait for it
    add("start " + name
        + ", or start a new node with only the subdirectory `files` of its "
          "data directory, which holds the only copy of the uploads");
    add_last_resort(node.node);
  }

  /// What the operator can do instead of starting a node that is down.
  [[nodiscard]] std::string describe_healing(node_id node) const {
    if (!is_voter(node))
      return "if it is permanently lost, run `caucus admin remove "
             + std::to_string(node.value()) + '`';
    const auto seconds
      = static_cast<std::uint64_t>(facts_.replace_after.count());
    if (seconds == 0)
      return "resume self-healing: its shards are not re-replicated while "
             "self-healing is paused";
    const auto usable = std::ranges::count_if(facts_.nodes, [](auto& other) {
      return other.is_up && !other.is_draining && !other.has_low_disk;
    });
    if (std::cmp_less(usable, limits::replicas_wanted))
      return "add a new node to replace it";
    return "wait: its shards are re-replicated after it has been down for "
           + (seconds % 60 == 0 ? counted_noun(seconds / 60, "minute")
                                : counted_noun(seconds, "second"));
  }

  void plan_replacement(const node_condition& node) {
    const auto name = node_label(node.node);
    if (node.holds_uploads)
      replace_advice({"files_not_shared"});
    if (node.holds_uploads && node.is_up && facts_.has_local_file_store)
      add("save the uploads, which only " + name
          + " holds: run `caucus admin files move URL` with a bucket or a "
            "shared directory");
    if (stops_node_ || !may_replace(node))
      return add("keep the data directory of " + name
                 + ", and do not stop it: run `caucus admin status` again "
                   "after the other steps, until it advises replacing "
                 + name);
    stops_node_ = true;
    replace_advice({"under_replicated", "replicas_behind",
                    "replicas_unresponsive", "node_replacement"});
    add("replace " + name + ": stop it, move its data directory aside, "
        + (node.holds_uploads ? "move the subdirectory `files` back into a new "
                                "data directory, "
                              : "")
        + "and start it again. Stop or remove no other node until it has "
          "caught up");
  }

  /// Plans for the old id of a node that has rejoined without its data.
  void plan_clean_up(const node_condition& node) {
    if (node.holds_uploads)
      plan_upload_rescue(node);
    if (!is_voter(node.node) && !node.holds_uploads)
      add("run `caucus admin remove " + std::to_string(node.node.value())
          + "`: a new node has replaced it");
    else if (facts_.replace_after.count() == 0)
      add("resume self-healing: " + node_label(node.node)
          + " is not replaced while self-healing is paused");
  }

  void plan_upload_rescue(const node_condition& node) {
    replace_advice({"files_not_shared"});
    const auto files = "the subdirectory `files` of the old data directory of "
                       + node_label(node.node);
    const auto heir = std::ranges::find_if(facts_.nodes, [&](auto& other) {
      return other.is_up && other.host == node.host;
    });
    if (stops_node_ || heir == facts_.nodes.end() || is_voter(node.node)
        || !find_stop_obstacles(facts_, heir->node).empty()) {
      add("keep " + files + ": it holds the only copy of the uploads");
    } else {
      stops_node_ = true;
      add("stop " + node_label(heir->node) + ", move " + files
          + " into its data directory, and start it again");
    }
    add_last_resort(node.node);
  }

  // -- writing the plan -------------------------------------------------------

  void add_last_resort(node_id node) {
    add("only if that directory is permanently lost, run `caucus admin remove "
        + std::to_string(node.value())
        + " --force` and `caucus admin files move URL`; then restore a backup "
          "into a spare directory, and copy the uploads in its subdirectory "
          "`files` to URL");
  }

  void add(std::string step) { plan_.steps.push_back(std::move(step)); }

  void replace_advice(std::initializer_list<check_ref> checks) {
    for (const auto check : checks)
      plan_.replaced_checks.insert(check->name);
  }

  /// In an outage, waiting does not help, and uploads cannot move.
  void replace_waiting_advice() {
    replace_advice({"under_replicated", "replicas_behind",
                    "replicas_unresponsive", "node_replacement", "rebalancing",
                    "no_leader", "files_not_shared"});
  }

  const health_facts& facts_;
  repair_plan plan_;
  bool stops_node_ = false; // a step of `plan_` does
};

} // namespace

repair_plan plan_repair(const health_facts& facts) {
  return repair_planner{facts}.plan();
}

} // namespace caucus::cluster
