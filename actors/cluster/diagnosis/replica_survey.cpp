// Evaluates the status responses of all reachable replicas.
#include "actors/cluster/diagnosis/replica_survey.hpp"

#include "model/limits.hpp"

#include <algorithm>

namespace caucus {

void replica_survey::add_round(shard_id shard, const responses& round) {
  rounds_[shard] = round;
  std::erase_if(rounds_[shard], [](const auto& one) {
    return one.second.self == replica_id{};
  });
  const auto* leader = find_leader(shard);
  if (leader == nullptr)
    return;
  const auto end = std::max(
    leader->last, log_index{leader->applied.value() + (probes_ ? 1 : 0)});
  // The target is the Raft log index that all replicas should reach. Lower it
  // if a new leader has dropped its predecessor's uncommitted entries.
  auto& target = targets_.try_emplace(shard, end).first->second;
  target = std::min(target, end);
}

const replica_survey::responses&
replica_survey::round_of(shard_id shard) const {
  static const responses none;
  const auto found = rounds_.find(shard);
  return found == rounds_.end() ? none : found->second;
}

bool replica_survey::is_pending(shard_id shard) const {
  const auto group = find_group(shard);
  return targets_.contains(shard)
         && (group.is_stalled || group.count(cluster::voter_state::behind) > 0);
}

bool replica_survey::needs_probe(shard_id shard) const {
  const auto* leader = find_leader(shard);
  return leader != nullptr && leader->last < targets_.at(shard);
}

const replica_status* replica_survey::find_leader(shard_id shard) const {
  const replica_status* newest = nullptr;
  for (const auto& [node, status] : round_of(shard))
    if (status.serves && (newest == nullptr || newest->term < status.term))
      newest = &status;
  return newest;
}

const replica_status* replica_survey::find_replica(shard_id shard,
                                                   node_id node) const {
  for (const auto& [owner, status] : round_of(shard))
    if (owner == node)
      return &status;
  return nullptr;
}

cluster::voter_state replica_survey::find_state(shard_id shard,
                                                replica_id voter,
                                                lead_obstacle obstacle) const {
  using cluster::voter_state;
  const auto* replica = find_replica(shard, node_of(voter));
  if (replica == nullptr || replica->self != voter
      || obstacle == lead_obstacle::stopping)
    return voter_state::down;
  if (obstacle == lead_obstacle::low_disk)
    return voter_state::low_disk;
  const auto* leader = find_leader(shard);
  const bool keeps_up
    = leader != nullptr && replica->leader == leader->self
      && replica->term == leader->term
      && replica->applied >= std::min(targets_.at(shard), leader->commit);
  return keeps_up ? voter_state::ready : voter_state::behind;
}

cluster::group_condition
replica_survey::find_group(shard_id shard,
                           const lead_obstacles& obstacles) const {
  using cluster::voter_state;
  const auto* leader = find_leader(shard);
  cluster::group_condition group{{}, leader != nullptr};
  const auto& round = round_of(shard);
  if (round.empty())
    return group;
  const auto obstacle_of = [&obstacles](replica_id replica) {
    const auto found = obstacles.find(node_of(replica));
    return found == obstacles.end() ? lead_obstacle::none : found->second;
  };
  if (leader != nullptr) {
    group.is_stalled = leader->applied < targets_.at(shard);
    group.has_full_leader
      = obstacle_of(leader->self) == lead_obstacle::low_disk;
  }
  const auto most_applied = std::ranges::max_element(
    round, {}, [](const auto& one) { return one.second.applied.value(); });
  for (const auto& member : (leader ? *leader : most_applied->second).members) {
    if (!member.voter)
      continue;
    const auto obstacle = obstacle_of(member.id);
    const auto state = find_state(shard, member.id, obstacle);
    // Blame the disk only if replication is actually behind or stalled:
    // `slow_disk` can stay set for minutes after the disk has recovered.
    const bool waits_for_disk
      = obstacle == lead_obstacle::slow_disk
        && (state == voter_state::behind || group.is_stalled);
    group.voters.push_back({node_of(member.id), state, waits_for_disk});
  }
  return group;
}

cluster::group_conditions
replica_survey::find_groups(const lead_obstacles& obstacles) const {
  cluster::group_conditions groups;
  for (std::uint16_t i = 0; i < limits::raft_group_count; ++i)
    groups.push_back(find_group(shard_id{i}, obstacles));
  return groups;
}

} // namespace caucus
