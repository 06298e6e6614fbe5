// Decides whether a node can be stopped without an outage.
#include "cluster/health/stop_rules.hpp"

#include "cluster/node_label.hpp"
#include "model/conversations/message.hpp"

#include <set>

namespace caucus::cluster {

namespace {

bool keeps_majority_without(const group_condition& group,
                            std::optional<node_id> node) {
  const auto* voter = node ? group.find_voter(*node) : nullptr;
  const bool loses_voter = !node || (voter && voter->is_reliable());
  return group.count_spare() >= (loses_voter ? 1 : 0);
}

std::string describe_voter(const health_facts& facts,
                           const voter_condition& voter) {
  for (const auto& reporter : facts.nodes)
    for (const auto& problem : reporter.problems)
      if (reporter.node == voter.node
          && find_check(problem.check).on_stop
               == stop_effect::discounts_replicas)
        return node_label(voter.node) + ": " + problem.text;
  if (voter.waits_for_disk)
    return node_label(voter.node) + " has a stalled or slow disk";
  const auto state = name_in(
    {"is ready", "is down", "is catching up", "is short of disk space"},
    voter.state);
  return node_label(voter.node) + ' ' + std::string{state};
}

} // namespace

std::vector<std::string> find_stop_obstacles(const health_facts& facts,
                                             std::optional<node_id> node) {
  std::set<std::string> obstacles;
  for (const auto& reporter : facts.nodes)
    for (const auto& problem : reporter.problems)
      if (find_check(problem.check).on_stop == stop_effect::forbids_stop)
        obstacles.insert(node_label(reporter.node) + ": " + problem.text);
  for (const auto& group : facts.discount_voters()) {
    if (keeps_majority_without(group, node))
      continue;
    if (!group.has_leader) {
      obstacles.insert("some shards have no leader");
      continue;
    }
    if (group.is_stalled)
      obstacles.insert("some shards did not commit a probe write");
    if (group.voters.size() < 3)
      obstacles.insert("shards with fewer than three replicas are unavailable "
                       "while one replica is stopped");
    for (const auto& voter : group.voters)
      if ((!voter.is_reliable() || voter.waits_for_disk) && voter.node != node)
        obstacles.insert(describe_voter(facts, voter));
  }
  // Only the controller knows the other nodes' problems.
  if (obstacles.empty() && !facts.has_controller)
    obstacles.insert(make_problem("controller_unresponsive").text);
  return {obstacles.begin(), obstacles.end()};
}

} // namespace caucus::cluster
