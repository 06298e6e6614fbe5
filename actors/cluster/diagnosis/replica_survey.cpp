// What all replicas that can be reached say about themselves, at one moment.
#include "actors/cluster/diagnosis/replica_survey.hpp"

#include "model/limits.hpp"

namespace caucus {

namespace {

bool keeps_up_with(const replica_status& replica,
                   const replica_status& leader) {
  return replica.leader == leader.self && replica.term == leader.term
         && replica.applied.value() + limits::raft_promotion_lag_max
              >= leader.commit.value();
}

} // namespace

void replica_survey::add(node_id node, const replica_status& status) {
  if (status.self == replica_id{})
    return;
  replicas_[{status.shard, node}] = status;
  if (auto& best = most_applied_[status.shard]; best.applied <= status.applied)
    best = status;
  const auto* known = find_leader(status.shard);
  if (status.serves && (known == nullptr || known->term < status.term))
    leaders_[status.shard] = status;
}

const replica_status* replica_survey::find_leader(shard_id shard) const {
  const auto found = leaders_.find(shard);
  return found == leaders_.end() ? nullptr : &found->second;
}

const replica_status* replica_survey::find_replica(shard_id shard,
                                                   node_id node) const {
  const auto found = replicas_.find({shard, node});
  return found == replicas_.end() ? nullptr : &found->second;
}

cluster::group_condition
replica_survey::find_group(shard_id shard,
                           const std::set<node_id>& low_disks) const {
  using cluster::voter_state;
  const auto* leader = find_leader(shard);
  cluster::group_condition group{{}, leader != nullptr};
  if (!most_applied_.contains(shard))
    return group;
  for (const auto& member :
       (leader ? *leader : most_applied_.at(shard)).members) {
    if (!member.voter)
      continue;
    cluster::voter_condition voter{node_of(member.id)};
    const auto* replica = find_replica(shard, voter.node);
    if (replica == nullptr || replica->self != member.id)
      voter.state = voter_state::down;
    else if (low_disks.contains(voter.node))
      voter.state = voter_state::low_disk;
    else if (leader == nullptr || !keeps_up_with(*replica, *leader))
      voter.state = voter_state::behind;
    group.voters.push_back(voter);
  }
  return group;
}

cluster::group_conditions
replica_survey::find_groups(const std::set<node_id>& low_disks) const {
  cluster::group_conditions groups;
  for (std::uint16_t i = 0; i < limits::raft_group_count; ++i)
    groups.push_back(find_group(shard_id{i}, low_disks));
  return groups;
}

} // namespace caucus
