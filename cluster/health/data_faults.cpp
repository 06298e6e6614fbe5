// Tells from the nodes' reports which copies of the data can be trusted.
#include "cluster/health/data_faults.hpp"

#include <algorithm>

namespace caucus::cluster {

bool has_failed(const std::vector<node_problem>& problems, check_ref check) {
  return std::ranges::count(problems, check->name, &node_problem::check) > 0;
}

bool has_diverged(const std::vector<node_problem>& problems) {
  return has_failed(problems, "commits_lost")
         || has_failed(problems, "histories_diverged");
}

const node_problem* find_report_about(const health_facts& facts, node_id node,
                                      check_ref check) {
  for (const auto& reporter : facts.nodes)
    for (const auto& problem : reporter.problems)
      if (problem.quarantined == node && problem.check == check->name)
        return &problem;
  return nullptr;
}

bool is_damaged(const health_facts& facts, const node_condition& node) {
  if (!node.is_up)
    return find_report_about(facts, node.node, "node_corrupt") != nullptr;
  return node.has_damaged_data || has_failed(node.problems, "database_corrupt")
         || has_failed(node.problems, "replica_differs");
}

bool is_intact(const health_facts& facts, const voter_condition& voter) {
  const auto* node = facts.find_node(voter.node);
  return node != nullptr && voter.state != voter_state::down
         && node->has_reported && !is_damaged(facts, *node);
}

} // namespace caucus::cluster
