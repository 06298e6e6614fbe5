// Computes the next membership change that moves a Raft group towards its
// planned placement.
#include "cluster/membership_step.hpp"

#include "cluster/map_rules.hpp"
#include "model/limits.hpp"

#include <algorithm>
#include <optional>
#include <tuple>

namespace caucus::cluster {

namespace {

using kind = step::kind;
using members = std::vector<raft_group_member>;

const raft_group_member* on_node(const members& all, node_id node) {
  const auto i = std::ranges::find(
    all, node, [](const raft_group_member& one) { return node_of(one.id); });
  return i == all.end() ? nullptr : &*i;
}

bool wants(const step_facts& facts, node_id node) {
  return std::ranges::count(facts.wanted, node) > 0;
}

/// Whether a member should leave the Raft group: its node is not assigned to
/// the group, or already hosts another member of the group.
bool surplus(const raft_group_view& group, const step_facts& facts,
             const raft_group_member& one) {
  const auto node = node_of(one.id);
  return !wants(facts, node) || on_node(group.members, node)->id != one.id;
}

step change(members next) {
  return {.action = kind::change, .members = std::move(next)};
}

step without(const raft_group_view& group, replica_id gone) {
  auto next = group.members;
  std::erase_if(next, [gone](const auto& one) { return one.id == gone; });
  return change(std::move(next));
}

/// Whether the reachable voters still form a quorum after removing `gone`.
bool can_lose(const raft_group_view& group, const step_facts& facts,
              replica_id gone) {
  std::size_t voters = 0;
  std::size_t alive = 0;
  for (const auto& one : group.members) {
    if (!one.voter || one.id == gone)
      continue;
    ++voters;
    alive += one.id == group.self || facts.reachable(node_of(one.id)) ? 1 : 0;
  }
  return alive * 2 > voters;
}

/// Removes a member that the Raft group no longer needs, if it is a standby
/// (non-voter) or its node was removed from the cluster.
std::optional<step> remove_unneeded(const raft_group_view& group,
                                    const step_facts& facts) {
  for (const auto& one : group.members) {
    if (one.id == group.self || !surplus(group, facts, one))
      continue;
    const auto removed = !accepts_messages_from(facts.map, node_of(one.id));
    if (!one.voter || (removed && can_lose(group, facts, one.id)))
      return without(group, one.id);
  }
  return std::nullopt;
}

bool caught_up(const raft_group_view& group, const raft_group_member& one) {
  return one.match != log_index{}
         && one.match.value() + limits::raft_promotion_lag_max
              >= group.last.value();
}

/// Removes a voter as soon as the Raft group has one too many. With four voters
/// in three zones, a zone failure could take out two voters and thus the
/// quorum.
std::optional<step> remove_replaced(const raft_group_view& group,
                                    const step_facts& facts) {
  std::vector<node_id> voters;
  std::vector<replica_id> unwanted;
  std::size_t ready_standbys = 0;
  for (const auto& one : group.members) {
    if (one.voter)
      voters.push_back(node_of(one.id));
    else if (caught_up(group, one) && facts.reachable(node_of(one.id)))
      ++ready_standbys;
    if (one.voter && surplus(group, facts, one))
      unwanted.push_back(one.id);
  }
  if (unwanted.empty())
    return std::nullopt;
  const auto gone = std::ranges::max(unwanted, {}, [&](replica_id id) {
    return std::tuple{!facts.reachable(node_of(id)),
                      count_in_same_zone(facts.map, node_of(id), voters),
                      id != group.self};
  });
  const bool is_replaced
    = facts.reachable(node_of(gone))
        ? voters.size() > facts.wanted.size()
            && std::ranges::all_of(voters, facts.reachable)
        : voters.size() + ready_standbys > facts.wanted.size();
  if (gone == group.self || !is_replaced || !can_lose(group, facts, gone))
    return std::nullopt;
  return without(group, gone);
}

/// Returns the next step towards making `node` a voter.
step bring_in(const raft_group_view& group, const step_facts& facts,
              node_id node) {
  const auto* found = on_node(group.members, node);
  if (const auto i = facts.opened.find(node);
      i != facts.opened.end() && (found == nullptr || found->id != i->second)) {
    if (found != nullptr) // the node's earlier replica no longer exists
      return without(group, found->id);
    auto next = group.members;
    next.push_back({i->second, false, {}});
    return change(std::move(next));
  }
  if (!facts.reachable(node)) // it would only increase the quorum size
    return {.action = kind::blocked, .node = node};
  if (found == nullptr)
    return {.action = kind::open, .node = node};
  if (caught_up(group, *found)) {
    auto next = group.members;
    for (auto& one : next)
      one.voter = one.voter || one.id == found->id;
    return change(std::move(next));
  }
  return {.action = kind::catching_up, .node = node};
}

/// Adds the nodes assigned to the Raft group one at a time, starting with those
/// that are already standbys (non-voters). Returns nullopt if all assigned
/// nodes are voters.
std::optional<step> add_wanted_nodes(const raft_group_view& group,
                                     const step_facts& facts) {
  std::optional<step> waits;
  for (const auto begun : {true, false}) {
    for (auto node : facts.wanted) {
      const auto* member = on_node(group.members, node);
      if ((member != nullptr) != begun || (begun && member->voter))
        continue;
      auto next = bring_in(group, facts, node);
      // A node with a slow or full disk may be unable to receive a snapshot, so
      // try the other nodes first.
      const bool unfit = facts.may_lead && !facts.may_lead(node);
      if (next.action != kind::blocked
          && (!unfit || next.action == kind::change))
        return next;
      waits = std::move(next);
    }
  }
  return waits;
}

} // namespace

replica_id successor(const raft_group_view& group, const step_facts& facts) {
  for (auto node : facts.wanted) {
    const auto* one = on_node(group.members, node);
    if (one != nullptr && one->voter && one->id != group.self
        && is_active(facts.map, node) && facts.reachable(node)
        && (!facts.may_lead || facts.may_lead(node))
        && one->match >= group.commit)
      return one->id;
  }
  return {};
}

step next_step(const raft_group_view& group, const step_facts& facts) {
  if (auto next = remove_unneeded(group, facts))
    return *next;
  const auto here = node_of(group.self);
  if (!wants(facts, here) || !is_active(facts.map, here))
    if (const auto to = successor(group, facts); to != replica_id{})
      return {.action = kind::transfer, .to = to};
  if (auto next = remove_replaced(group, facts))
    return *next;
  if (auto next = add_wanted_nodes(group, facts))
    return *next;
  for (const auto& one : group.members)
    if (surplus(group, facts, one))
      return {.action = kind::blocked, .node = node_of(one.id)};
  return {};
}

} // namespace caucus::cluster
