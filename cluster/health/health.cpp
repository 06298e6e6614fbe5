// Evaluates cluster health for monitoring and for `caucus admin status`.
#include "cluster/health/health.hpp"

#include "cluster/health/data_faults.hpp"
#include "cluster/health/repair_plan.hpp"
#include "cluster/node_label.hpp"
#include "model/limits.hpp"
#include "support/counted_noun.hpp"

#include <algorithm>
#include <functional>
#include <map>
#include <set>
#include <sstream>
#include <utility>

namespace caucus::cluster {

namespace {

/// A failing check, and the nodes on which it fails with the same text.
struct finding {
  node_problem problem; // the text follows the names of the `hosts`
  std::string plural{}; // the text for several nodes
  std::map<node_id, std::string> hosts{};
  std::vector<std::string> advice{};

  [[nodiscard]] health_level severity() const {
    if (problem.text.empty())
      return health_level::ok;
    return problem.is_critical ? health_level::critical : health_level::warning;
  }

  [[nodiscard]] std::string describe() const {
    std::string names;
    for (const auto& [node, host] : hosts)
      names += (names.empty() ? "" : ", ") + node_label(node)
               + (host.empty() ? "" : " (" + host + ')');
    return names + (hosts.size() > 1 ? plural : problem.text);
  }
};

bool discounts_replicas(const node_problem& problem) {
  return find_check(problem.check).on_stop == stop_effect::discounts_replicas;
}

class health_evaluator {
public:
  explicit health_evaluator(const health_facts& facts)
    : facts_(facts), groups_(facts.discount_voters()) {}

  health_report evaluate() && {
    measure_margin();
    check_quorums();
    for (const auto& node : facts_.nodes)
      if (!node.other_cluster.empty())
        add_node(node, "duplicate_cluster", {{"address", node.other_cluster}});
    const bool is_critical = !findings_.empty();
    check_intact_replicas();
    for (const auto& node : facts_.nodes)
      check_node(node, is_critical);
    if (!is_critical && facts_.nodes.size() > 1)
      check_placement();
    for (const auto& node : facts_.nodes)
      check_reports(node);
    for (const auto& problem : facts_.settings_problems)
      add(problem);
    check_storage();
    write_report();
    return std::move(report_);
  }

private:
  // -- fault tolerance --------------------------------------------------------

  [[nodiscard]] std::string find_zone(node_id node) const {
    const auto* found = facts_.find_node(node);
    // A node without a zone counts as its own zone. Its label cannot collide
    // with a real zone, because zone names contain no spaces.
    return found == nullptr || found->zone.empty() ? node_label(node)
                                                   : found->zone;
  }

  /// Counts the zone failures that the Raft group survives in the worst case,
  /// in which the zones with the most ready voters fail first.
  [[nodiscard]] std::uint32_t
  count_spare_zones(const group_condition& group) const {
    std::map<std::string, std::ptrdiff_t> ready;
    for (const auto& voter : group.voters)
      if (voter.is_reliable())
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
    for (const auto& group : groups_) {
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

  void check_quorums() {
    add_groups("no_quorum", &group_condition::has_lost_quorum);
    add_groups("no_leader", [](const auto& group) {
      return !group.has_leader && !group.has_lost_quorum();
    });
    add_groups("writes_stalled", [](const auto& group) {
      return group.is_stalled && !group.has_lost_quorum();
    });
    add_groups("shards_out_of_space", [](const auto& group) {
      const auto unusable
        = group.count(voter_state::down) + group.count(voter_state::low_disk);
      return (2 * unusable >= std::ssize(group.voters) || group.has_full_leader)
             && !group.has_lost_quorum();
    });
  }

  /// Reports the Raft groups whose running replicas are all in corrupt
  /// databases. A node that is down may be corrupt too. A replica that differs
  /// does not count, because the majority is intact.
  void check_intact_replicas() {
    const auto is_corrupt = [this](const voter_condition& voter) {
      const auto* node = facts_.find_node(voter.node);
      return voter.state != voter_state::down && node != nullptr
             && has_failed(node->problems, "database_corrupt");
    };
    add_groups("no_intact_replica", [&](const auto& group) {
      const auto damaged = std::ranges::count_if(group.voters, is_corrupt);
      return damaged > 0
             && damaged + group.count(voter_state::down)
                  == std::ssize(group.voters);
    });
  }

  // -- warnings ---------------------------------------------------------------

  [[nodiscard]] bool has_voter(node_id node, voter_state state) const {
    return std::ranges::any_of(groups_, [=](const auto& group) {
      const auto* voter = group.find_voter(node);
      return group.has_leader && voter != nullptr && voter->state == state;
    });
  }

  [[nodiscard]] bool waits_for_disk(node_id node) const {
    return std::ranges::any_of(groups_, [=](const auto& group) {
      const auto* voter = group.find_voter(node);
      return voter != nullptr && voter->waits_for_disk;
    });
  }

  void check_stopped_node(const node_condition& node, bool is_critical) {
    if (node.is_superseded && !is_critical && facts_.replace_after.count() > 0
        && has_voter(node.node, voter_state::down))
      return add_node(node, "node_replacement");
    add_node(node, "node_down");
    const auto* notice = find_report_about(facts_, node.node, "node_corrupt");
    if (notice == nullptr || node.is_superseded)
      return;
    auto problem = *notice;
    problem.text.erase(0, node_label(node.node).size()); // `describe` adds it
    add(problem, problem.text, &node);
  }

  void check_node(const node_condition& node, bool is_critical) {
    if (!node.is_up)
      return check_stopped_node(node, is_critical);
    if (waits_for_disk(node.node))
      add_node(node, "disk_slow");
    else if (has_voter(node.node, voter_state::down))
      add_node(node, "replicas_unresponsive");
    else if (has_voter(node.node, voter_state::behind))
      add_node(node, "replicas_behind");
    if (node.has_low_disk)
      add_node(node, "disk_full");
  }

  void check_reports(const node_condition& node) {
    if (!node.files_problem.empty())
      add_reported(node, make_problem("file_store_failing",
                                      {{"cause", node.files_problem}}));
    if (!node.backup_problem.empty())
      add_reported(
        node, make_problem("backup_failed", {{"cause", node.backup_problem}}));
    for (const auto& problem : node.problems)
      if (!is_about_other_node(problem))
        add_reported(node, problem);
  }

  /// Whether `check_stopped_node` reports the problem, or it is out of date.
  [[nodiscard]] bool is_about_other_node(const node_problem& problem) const {
    if (!problem.quarantined)
      return false;
    const auto* subject = facts_.find_node(*problem.quarantined);
    if (problem.check == "node_rolled_back")
      return subject == nullptr || (subject->is_superseded && !subject->is_up);
    return problem.check == "node_corrupt";
  }

  void check_placement() {
    const auto has_copies = [](std::ptrdiff_t copies) {
      return [copies](const group_condition& group) {
        return std::ssize(group.voters) - group.count(voter_state::down)
               == copies;
      };
    };
    const auto active
      = std::ranges::count(facts_.nodes, false, &node_condition::is_draining);
    if (std::cmp_less(active, limits::replicas_wanted))
      add(make_problem("too_few_nodes"));
    add_groups("under_replicated", has_copies(1),
               {{"replicas", "one replica"}});
    add_groups("under_replicated", has_copies(2),
               {{"replicas", "two replicas"}});
    check_zones();
    if (!facts_.has_controller)
      add(make_problem("controller_unresponsive"));
    else if (facts_.unsettled > 0)
      add(make_problem(
        "rebalancing",
        {{"groups", counted_noun(facts_.unsettled, "Raft group")}}));
    if (facts_.replace_after.count() == 0)
      add(make_problem("healing_paused"));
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
    const bool is_exposed
      = add_groups("zone_holds_quorum", [this](const auto& group) {
          return count_spare_zones(group) == 0;
        });
    if (is_exposed && zones.size() < limits::replicas_wanted)
      add(make_problem("too_few_zones"));
  }

  /// Backups and uploads are optional, so only uploads that used to work cause
  /// a warning.
  void check_storage() {
    if (facts_.nodes.size() == 1 && facts_.lacks_backups)
      add(make_problem("backups_on_same_disk"));
    if (facts_.nodes.size() == 1
        || std::ranges::any_of(
          facts_.nodes, [](auto& node) { return !node.files_problem.empty(); }))
      return;
    if (facts_.has_local_file_store)
      add(make_problem("files_not_shared"));
    else if (facts_.lacks_file_store)
      add(make_problem("no_file_store"));
  }

  // -- writing the report -----------------------------------------------------

  /// Adds `check` with the number of matching Raft groups as `{groups}`.
  /// Returns false if no group matches.
  bool add_groups(check_ref check,
                  const std::function<bool(const group_condition&)>& matches,
                  check_values values = {}) {
    std::size_t shards = 0;
    bool has_control = false;
    for (std::size_t i = 0; i < groups_.size(); ++i) {
      if (!matches(groups_[i]))
        continue;
      if (i == control_shard.value())
        has_control = true;
      else
        ++shards;
    }
    auto& text = values["groups"];
    if (shards > 0)
      text = counted_noun(shards, "shard") + (has_control ? " and " : "");
    if (has_control)
      text += "the control group";
    if (!text.empty())
      add(make_problem(check, values));
    return !text.empty();
  }

  /// Adds a check whose cause starts with `{node}`.
  void add_node(const node_condition& node, check_ref check,
                check_values values = {}) {
    values["node"] = node_label(node.node);
    auto problem = make_problem(check, values);
    values["node"].clear();
    problem.text = fill_in(check->cause, values);
    add(problem, fill_in(check->plural, values), &node);
  }

  void add_reported(const node_condition& node, node_problem problem) {
    if (!problem.text.empty())
      problem.text.insert(0, ": ");
    add(problem, problem.text, &node);
  }

  /// Merges problems that have the same text.
  void add(const node_problem& problem, const std::string& plural = {},
           const node_condition* node = nullptr) {
    auto same = std::ranges::find_if(findings_, [&](const finding& known) {
      return !problem.text.empty() && known.problem.text == problem.text
             && known.problem.is_critical == problem.is_critical;
    });
    if (same == findings_.end())
      same = findings_.insert(same, finding{problem, plural});
    if (node != nullptr)
      same->hosts[node->node] = node->host;
    std::istringstream steps{problem.advice};
    for (std::string step; std::getline(steps, step);)
      same->advice.push_back(step);
    report_.checks.insert({find_check(problem.check).name, same->severity(),
                           node ? std::optional{node->node} : std::nullopt});
  }

  /// The repair plan takes the place of the first advice that it replaces.
  void write_report() {
    auto plan = plan_repair(facts_);
    std::ranges::stable_sort(findings_, std::greater{}, &finding::severity);
    for (const auto& found : findings_) {
      report_.level = std::max(report_.level, found.severity());
      if (found.severity() != health_level::ok)
        report_.problems.push_back(found.describe());
      add_advice(plan.replaced_checks.contains(found.problem.check)
                   ? std::exchange(plan.steps, {})
                   : found.advice);
    }
    add_advice(plan.steps);
  }

  void add_advice(const std::vector<std::string>& steps) {
    for (const auto& step : steps)
      if (std::ranges::count(report_.advice, step) == 0)
        report_.advice.push_back(step);
  }

  const health_facts& facts_;
  const group_conditions groups_;
  std::vector<finding> findings_;
  health_report report_;
};

} // namespace

const node_condition* health_facts::find_node(node_id node) const {
  const auto found = std::ranges::find(nodes, node, &node_condition::node);
  return found == nodes.end() ? nullptr : &*found;
}

group_conditions health_facts::discount_voters() const {
  std::set<node_id> discounted;
  for (const auto& node : nodes)
    if (std::ranges::any_of(node.problems, discounts_replicas))
      discounted.insert(node.node);
  auto marked = groups;
  for (auto& group : marked)
    for (auto& voter : group.voters)
      voter.is_discounted = discounted.contains(voter.node);
  return marked;
}

health_report evaluate_health(const health_facts& facts) {
  return health_evaluator{facts}.evaluate();
}

} // namespace caucus::cluster
