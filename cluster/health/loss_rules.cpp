// Decides whether draining or removing a node would discard the last good copy
// of anything.
#include "cluster/health/loss_rules.hpp"

#include "cluster/health/data_faults.hpp"
#include "cluster/node_label.hpp"

#include <algorithm>

namespace caucus::cluster {

namespace {

/// Whether a Raft group of `node` would be left with a damaged replica, and
/// with no intact one. Two damaged replicas may each hold what the other lacks,
/// so the state of `node` itself does not matter.
bool leaves_only_damaged_replicas(const health_facts& facts, node_id node) {
  const auto is_other_intact = [&](const voter_condition& voter) {
    return voter.node != node && is_intact(facts, voter);
  };
  const auto is_other_damaged = [&](const voter_condition& voter) {
    const auto* other = facts.find_node(voter.node);
    return voter.node != node && other != nullptr && is_damaged(facts, *other);
  };
  return std::ranges::any_of(facts.groups, [&](const group_condition& group) {
    return group.find_voter(node) != nullptr
           && std::ranges::any_of(group.voters, is_other_damaged)
           && std::ranges::none_of(group.voters, is_other_intact);
  });
}

bool has_disputed_replicas(const health_facts& facts) {
  return std::ranges::any_of(facts.nodes, [](const node_condition& node) {
    return has_diverged(node.problems)
           || has_failed(node.problems, "replicas_disagree");
  });
}

bool holds_only_backups(const health_facts& facts, const node_condition& node) {
  return node.backups == backup_place::own_disk
         && std::ranges::none_of(facts.nodes, [&](const node_condition& other) {
              return other.node != node.node && other.backup_problem.empty()
                     && other.backups != backup_place::none;
            });
}

/// Nodes cannot tell whose data directory holds such a location, so any node
/// may be the one.
void add_misplaced_locations(const health_facts& facts, check_ref check,
                             std::vector<std::string>& losses) {
  for (const auto& node : facts.nodes)
    for (const auto& problem : node.problems)
      if (problem.check == check->name) {
        losses.push_back(problem.text + ": " + problem.advice);
        return;
      }
}

std::string describe_upload_loss(const node_condition& node) {
  const std::string step
    = node.is_up ? "run `caucus admin files move URL` with a bucket or a "
                   "shared directory, and wait until it has finished"
                 : "save them, as `caucus admin status` advises";
  return node_label(node.node) + " holds the only copy of the uploads: first "
         + step;
}

} // namespace

std::vector<std::string> find_losses(const health_facts& facts, admin_op op,
                                     node_id node) {
  std::vector<std::string> losses;
  const auto* leaving = facts.find_node(node);
  // `validate_admin_op` rejects the last node, with a better reason.
  if (leaving == nullptr || facts.nodes.size() == 1)
    return losses;
  const auto name = node_label(node);
  if (leaving->holds_uploads || leaving->sees_store_alone)
    losses.push_back(describe_upload_loss(*leaving));
  add_misplaced_locations(facts, "files_in_data_directory", losses);
  if (op == admin_op::remove)
    add_misplaced_locations(facts, "backups_in_data_directory", losses);
  if (leaves_only_damaged_replicas(facts, node))
    losses.push_back("without " + name
                     + ", some shards have no intact replica: first follow "
                       "the steps of `caucus admin status`");
  if (has_disputed_replicas(facts))
    losses.push_back("the replicas have diverged, so " + name
                     + " may hold data that no other node has: first follow "
                       "the steps of `caucus admin status`");
  if (op == admin_op::remove && holds_only_backups(facts, *leaving))
    losses.push_back("the only backups are on the disk of " + name
                     + ": first set --backup-to on another node, and run "
                       "`caucus admin backup` there");
  return losses;
}

} // namespace caucus::cluster
