// Evaluates cluster health for monitoring and for `caucus admin status`.
#include "cluster/health/health.hpp"

#include "cluster/node_label.hpp"
#include "model/limits.hpp"
#include "support/counted_noun.hpp"

#include <algorithm>
#include <functional>
#include <map>
#include <set>
#include <utility>

namespace caucus::cluster {

namespace {

/// A problem description that follows a list of node names, in singular and
/// plural form.
struct node_finding {
  std::string singular;
  std::string plural;

  bool operator==(const node_finding&) const = default;
};

class health_evaluator {
public:
  explicit health_evaluator(const health_facts& facts) : facts_(facts) {}

  health_report evaluate() && {
    measure_margin();
    check_majorities();
    for (const auto& node : facts_.nodes)
      check_other_cluster(node);
    flush_findings();
    const bool is_critical = !report_.problems.empty();
    for (const auto& node : facts_.nodes)
      check_node(node, is_critical);
    flush_findings();
    if (!is_critical && facts_.nodes.size() > 1)
      check_placement();
    for (const auto& node : facts_.nodes)
      check_reports(node);
    flush_findings();
    for (const auto& problem : facts_.settings_problems)
      add_problem(problem);
    for (const auto& warning : facts_.settings_warnings)
      add_problem(warning.text, warning.advice);
    // Backups and uploads are optional, so these give advice but no warning.
    if (facts_.lacks_backups && facts_.nodes.size() == 1)
      advise("to survive a disk failure, set --backup-to to a bucket or "
             "another disk");
    if (facts_.lacks_shared_files && facts_.nodes.size() > 1
        && std::ranges::all_of(
          facts_.nodes, [](auto& node) { return node.files_problem.empty(); }))
      advise("file uploads need a bucket or a shared directory: run `caucus "
             "admin files move URL`");
    if (!report_.problems.empty())
      report_.level = is_critical || has_critical_report()
                        ? health_level::critical
                        : health_level::warning;
    return std::move(report_);
  }

private:
  // -- fault tolerance --------------------------------------------------------

  [[nodiscard]] std::string find_zone(node_id node) const {
    const auto found
      = std::ranges::find(facts_.nodes, node, &node_condition::node);
    // A node without a zone counts as its own zone. Its label cannot collide
    // with a real zone, because zone names contain no spaces.
    return found == facts_.nodes.end() || found->zone.empty() ? node_label(node)
                                                              : found->zone;
  }

  /// Counts the zone failures that the Raft group survives in the worst case,
  /// in which the zones with the most ready voters fail first.
  [[nodiscard]] std::uint32_t
  count_spare_zones(const group_condition& group) const {
    std::map<std::string, std::ptrdiff_t> ready;
    for (const auto& voter : group.voters)
      if (voter.state == voter_state::ready)
        ++ready[find_zone(voter.node)];
    std::multiset<std::ptrdiff_t, std::greater<>> sizes;
    for (const auto& [zone, size] : ready)
      sizes.insert(size);
    std::uint32_t zones = 0;
    auto spare = group.count_spare();
    for (const auto size : sizes) {
      spare -= size;
      zones += spare >= 0 ? 1 : 0;
    }
    return zones;
  }

  void measure_margin() {
    auto nodes = std::ssize(facts_.nodes);
    auto zones = static_cast<std::uint32_t>(nodes);
    for (const auto& group : facts_.groups) {
      nodes = std::min(nodes, group.count_spare());
      zones = std::min(zones, count_spare_zones(group));
    }
    auto& survives = report_.survives;
    if (std::ranges::any_of(facts_.nodes,
                            [](auto& node) { return !node.zone.empty(); }))
      survives.zones = zones;
    if (nodes <= 0) {
      report_.summary = facts_.nodes.size() == 1
                          ? "has no fault tolerance (single node)"
                          : "has no fault tolerance";
      return;
    }
    survives.nodes = static_cast<std::uint32_t>(nodes);
    report_.summary
      = "survives the failure of " + counted_noun(survives.nodes, "node");
    if (survives.zones)
      report_.summary += zones > 0 ? " or " + counted_noun(zones, "zone")
                                   : ", but not of a zone";
  }

  // -- critical problems ------------------------------------------------------

  [[nodiscard]] bool has_critical_report() const {
    return std::ranges::any_of(facts_.nodes, [](const node_condition& node) {
      return std::ranges::any_of(node.problems, &node_problem::is_critical);
    });
  }

  void check_majorities() {
    if (add_groups("no quorum for ", &group_condition::has_lost_quorum)) {
      advise(
        "start the nodes that are down, or repair the network; also check the "
        "status on another node, because this node may be partitioned");
      advise(
        "only if the nodes are permanently lost, run `caucus admin recover`");
    }
    if (add_groups("no leader for ", [](const auto& group) {
          return !group.has_leader && !group.has_lost_quorum();
        }))
      advise("wait a few seconds for the leader election; if it takes longer, "
             "check the nodes' logs");
    if (add_groups("writes are stalled in ", [](const auto& group) {
          return group.is_stalled && !group.has_lost_quorum();
        }))
      advise("check the nodes' disks, load and network");
    add_groups("too few nodes have free disk space for ", [](
                                                            const auto& group) {
      const auto unusable
        = group.count(voter_state::down) + group.count(voter_state::low_disk);
      return (2 * unusable >= std::ssize(group.voters) || group.has_full_leader)
             && !group.has_lost_quorum();
    });
  }

  void check_other_cluster(const node_condition& node) {
    const auto met
      = " found another cluster with the same name at " + node.other_cluster;
    if (!node.other_cluster.empty())
      add_finding(
        node, {" has" + met, " have" + met},
        "stop the nodes of the unwanted cluster and restart them with empty "
        "data directories, or give them a different --cluster-name");
  }

  // -- warnings ---------------------------------------------------------------

  [[nodiscard]] bool has_voter(node_id node, voter_state state) const {
    return std::ranges::any_of(facts_.groups, [=](const auto& group) {
      const auto* voter = group.find_voter(node);
      return group.has_leader && voter != nullptr && voter->state == state;
    });
  }

  [[nodiscard]] bool waits_for_disk(node_id node) const {
    return std::ranges::any_of(facts_.groups, [=](const auto& group) {
      const auto* voter = group.find_voter(node);
      return voter != nullptr && voter->waits_for_disk;
    });
  }

  /// Counts the nodes that can accept new replicas.
  [[nodiscard]] std::size_t count_usable_nodes() const {
    return static_cast<std::size_t>(
      std::ranges::count_if(facts_.nodes, [](auto& node) {
        return node.is_up && !node.is_draining && !node.has_low_disk;
      }));
  }

  /// Whether the node was barred from the cluster after a disk rollback or a
  /// Raft log conflict. Such a node is disconnected, so this is known only from
  /// the problems that its peers report.
  [[nodiscard]] bool is_quarantined(node_id node) const {
    for (const auto& peer : facts_.nodes)
      for (const auto& problem : peer.problems)
        if (problem.quarantined == node)
          return true;
    return false;
  }

  [[nodiscard]] std::string describe_healing(node_id node) const {
    if (is_quarantined(node))
      return {}; // the problem that a peer reported includes the advice
    const auto name = node_label(node);
    if (!has_voter(node, voter_state::down))
      return "start " + name
             + ", or if it is permanently lost, run `caucus admin remove "
             + std::to_string(node.value()) + '`';
    const auto seconds
      = static_cast<std::uint64_t>(facts_.replace_after.count());
    if (seconds == 0)
      return "start " + name
             + ": its shards are not re-replicated while self-healing is "
               "paused";
    if (count_usable_nodes() < limits::replicas_wanted)
      return "start " + name + ", or add a new node to replace it";
    return "start " + name
           + ", or wait: its shards are re-replicated after it has been down "
             "for "
           + (seconds % 60 == 0 ? counted_noun(seconds / 60, "minute")
                                : counted_noun(seconds, "second"));
  }

  /// Reports a node's problems. If the cluster's state is critical, the advice
  /// does not promise self-healing.
  void check_node(const node_condition& node, bool is_critical) {
    const auto name = node_label(node.node);
    if (!node.is_up && node.is_superseded && !is_critical
        && facts_.replace_after.count() > 0
        && has_voter(node.node, voter_state::down))
      return add_finding(node, {" is being replaced", " are being replaced"},
                         "do not stop any node until the shards of " + name
                           + " have been re-replicated");
    if (!node.is_up)
      return add_finding(node, {" is down", " are down"},
                         is_critical ? "" : describe_healing(node.node));
    const auto patience
      = "do not stop another node until " + name + " has caught up";
    if (waits_for_disk(node.node))
      add_finding(
        node, {" has a stalled or slow disk", " have stalled or slow disks"},
        "check the disk that holds the data directory of " + name);
    else if (has_voter(node.node, voter_state::down))
      add_finding(node,
                  {" has replicas that do not respond",
                   " have replicas that do not respond"},
                  patience);
    else if (has_voter(node.node, voter_state::behind))
      add_finding(node, {" is catching up", " are catching up"}, patience);
    if (node.has_low_disk)
      add_finding(node,
                  {" has less free disk space than --min-free",
                   " have less free disk space than --min-free"},
                  "free up disk space on " + name);
  }

  void check_reports(const node_condition& node) {
    if (!node.files_problem.empty())
      add_reported(node, {"the file store has a problem: " + node.files_problem,
                          "repair the file store"});
    if (!node.backup_problem.empty())
      add_reported(
        node, {node.backup_problem,
               "check the backup destination, then run `caucus admin backup`"});
    for (const auto& problem : node.problems)
      add_reported(node, problem);
  }

  void check_placement() {
    const auto has_copies = [](std::ptrdiff_t copies) {
      return [copies](const group_condition& group) {
        return std::ssize(group.voters) - group.count(voter_state::down)
               == copies;
      };
    };
    add_groups("only one replica of ", has_copies(1));
    add_groups("only two replicas of ", has_copies(2));
    const auto active
      = std::ranges::count(facts_.nodes, false, &node_condition::is_draining);
    if (std::cmp_less(active, limits::replicas_wanted))
      advise("start another node: fault tolerance requires three nodes");
    check_zones();
    if (!facts_.has_controller)
      add_problem("the cluster controller does not respond");
    else if (facts_.unsettled > 0)
      add_problem("rebalancing "
                  + counted_noun(facts_.unsettled, "Raft group"));
    if (facts_.replace_after.count() == 0)
      add_problem("self-healing is paused",
                  "resume self-healing, for example with `caucus admin "
                  "settings replace-after 10m`");
  }

  /// Warns if a zone failure would lose a quorum. Single-zone clusters get no
  /// warning, because they are not expected to survive a zone failure.
  void check_zones() {
    std::set<std::string> zones;
    for (const auto& node : facts_.nodes)
      if (!node.is_draining)
        zones.insert(find_zone(node.node));
    if (zones.size() < 2 || report_.survives.nodes == 0)
      return;
    const bool is_exposed = add_groups(
      "a single zone holds the quorum of ",
      [this](const auto& group) { return count_spare_zones(group) == 0; });
    if (is_exposed)
      advise(zones.size() < limits::replicas_wanted
               ? "start a node in a third zone"
               : "do not take a zone offline until the replicas are spread "
                 "over three zones");
  }

  // -- writing the report -----------------------------------------------------

  /// Adds a problem that consists of `prefix` and the number of matching Raft
  /// groups. Returns false if no group matches.
  bool add_groups(const std::string& prefix,
                  const std::function<bool(const group_condition&)>& matches) {
    std::size_t shards = 0;
    std::string control;
    for (std::size_t i = 0; i < facts_.groups.size(); ++i) {
      if (!matches(facts_.groups[i]))
        continue;
      if (i == control_shard.value())
        control = "the control group";
      else
        ++shards;
    }
    if (shards > 0)
      add_problem(prefix + counted_noun(shards, "shard")
                  + (control.empty() ? "" : " and " + control));
    else if (!control.empty())
      add_problem(prefix + control);
    return shards > 0 || !control.empty();
  }

  void add_reported(const node_condition& node, const node_problem& problem) {
    if (problem.text.empty())
      return advise(problem.advice);
    add_finding(node, {": " + problem.text, ": " + problem.text},
                problem.advice);
  }

  void add_finding(const node_condition& node, const node_finding& finding,
                   const std::string& advice) {
    auto same = std::ranges::find(findings_, finding, &affected_nodes::finding);
    if (same == findings_.end())
      same = findings_.insert(same, affected_nodes{finding, {}});
    same->hosts[node.node] = node.host;
    advise(advice);
  }

  /// Adds each collected problem to the health report once, together with the
  /// names of all nodes that have it.
  void flush_findings() {
    for (const auto& [finding, hosts] : std::exchange(findings_, {})) {
      std::string names;
      for (const auto& [node, host] : hosts)
        names += (names.empty() ? "" : ", ") + node_label(node)
                 + (host.empty() ? "" : " (" + host + ')');
      add_problem(names
                  + (hosts.size() == 1 ? finding.singular : finding.plural));
    }
  }

  void add_problem(std::string problem, const std::string& advice = {}) {
    if (!problem.empty())
      report_.problems.push_back(std::move(problem));
    advise(advice);
  }

  void advise(const std::string& advice) {
    if (!advice.empty() && std::ranges::count(report_.advice, advice) == 0)
      report_.advice.push_back(advice);
  }

  struct affected_nodes {
    node_finding finding;
    std::map<node_id, std::string> hosts;
  };

  const health_facts& facts_;
  std::vector<affected_nodes> findings_; // not yet added to `report_`
  health_report report_;
};

} // namespace

health_report evaluate_health(const health_facts& facts) {
  return health_evaluator{facts}.evaluate();
}

} // namespace caucus::cluster
