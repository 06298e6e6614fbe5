// Decides whether a node should receive client traffic, for /readyz.
#include "cluster/health/readiness.hpp"

#include "cluster/map_rules.hpp"
#include "model/limits.hpp"
#include "support/expected.hpp"

#include <algorithm>

namespace caucus::cluster {

namespace {

/// Whether the node is on the minority side of a network partition. Counting
/// shard leaders is not enough, because shards have none during an election.
/// Counting nodes is not enough either, because the unreachable nodes may no
/// longer hold replicas.
bool is_cut_off(const readiness_facts& facts) {
  if (2 * facts.nodes_reached == facts.nodes)
    return facts.shards_led == 0;
  return 2 * facts.nodes_reached < facts.nodes
         && 2 * facts.shards_led <= limits::shard_count;
}

/// The error says why the node is not ready.
expected<void> check_can_serve(const readiness_facts& facts) {
  if (facts.is_draining)
    return unexpected{"draining"};
  if (is_cut_off(facts))
    return unexpected{"partitioned from most nodes"};
  // A single-node cluster has no peers to catch up with, so it is ready as soon
  // as it leads every shard.
  const bool leads_all = facts.nodes == 1 && facts.has_heard_controller
                         && facts.shards_led == limits::shard_count;
  if (facts.has_caught_up || leads_all)
    return {};
  return unexpected{
    facts.nodes_reached == facts.nodes
      ? "catching up"
      : "catching up; a node that started with an empty data directory "
        "also waits until the nodes that are down return or are replaced"};
}

/// Whether a node that started with an empty disk must wait until a dead voter
/// returns or is replaced. That voter may be this machine under its old node
/// id, so a rolling update must not stop the next node. Paused self-healing
/// replaces no node, so then only a voter whose address was taken over counts.
bool awaits_dead_voter(const group_condition& group, const cluster_map& map,
                       const readiness_facts& facts) {
  return std::ranges::any_of(group.voters, [&](const voter_condition& voter) {
    const auto* row = find_node(map, voter.node);
    return voter.state == voter_state::down
           && (!facts.is_healing_paused || row == nullptr
               || row->is_superseded);
  });
}

} // namespace

readiness evaluate_readiness(const readiness_facts& facts) {
  if (!facts.quarantine.empty())
    return {false, facts.quarantine};
  const auto serving = check_can_serve(facts);
  // A stalled disk counts only if a peer is healthy, or there are no peers.
  // Overload can stall all disks at once, which must not take every node out of
  // the load balancer.
  const bool is_stalled_alone
    = facts.has_stalled_disk && (facts.nodes == 1 || facts.has_healthy_peer);
  const bool is_ready = serving && !is_stalled_alone;
  auto text = serving.error_or("");
  const auto add = [&text](const std::string& phrase) {
    text += (text.empty() ? "" : "; ") + phrase;
  };
  if (facts.has_stalled_disk)
    add("the disk is stalled");
  if (facts.shards_led < limits::shard_count)
    add("no leader for "
        + std::to_string(limits::shard_count - facts.shards_led) + " of "
        + std::to_string(limits::shard_count) + " shards");
  if (!facts.has_heard_controller)
    add("waiting for the settings from the control group leader");
  if (facts.has_low_disk)
    add("writes are rejected: the disk has less free space than --min-free");
  return {is_ready, std::move(text)};
}

bool catch_up_watch::update(const readiness_facts& facts,
                            const group_conditions& groups,
                            const cluster_map& map, mono_ms now) {
  if (is_cut_off(facts)) {
    in_touch_since_.reset();
    return false;
  }
  in_touch_since_ = in_touch_since_.value_or(now);
  // Shortly after startup, a peer may appear dead only because the connection
  // to it is not up yet.
  const bool is_early = now - *in_touch_since_ < in_ms(limits::startup_grace);
  const bool awaits_plan = is_empty_ && placed_on(map, self_) == 0;
  bool waits
    = is_early && (awaits_plan || facts.shards_led < limits::shard_count);
  for (std::uint16_t i = 0; i < groups.size(); ++i) {
    const shard_id shard{i};
    const auto& group = groups[i];
    if (group.has_lost_quorum()) {
      waits |= is_early;
      continue;
    }
    waits |= shard == control_shard && !facts.has_heard_controller;
    if (const auto* own = group.find_voter(self_)) {
      if (own->state == voter_state::ready)
        caught_up_.insert(shard);
      waits |= !caught_up_.contains(shard);
    } else if (is_empty_) {
      waits |= std::ranges::count(nodes_of(map, shard), self_) > 0;
    }
    waits |= is_empty_ && awaits_dead_voter(group, map, facts);
  }
  return !waits;
}

} // namespace caucus::cluster
