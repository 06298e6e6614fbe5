// Limits of the shape of the cluster, placement and discovery.
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>

namespace caucus::limits {

using namespace std::chrono_literals;

// -- the shape of the cluster: never change once data exists -----------------

/// Shards: partitions of conversations and of users.
inline constexpr std::uint16_t shard_count = 64;
/// The shards and the control group.
inline constexpr std::uint16_t raft_group_count = shard_count + 1;
/// Nodes that a Snowflake's 10 bits can tell apart.
inline constexpr std::uint16_t node_count_max = 1024;

// -- placement: which nodes have a shard, and which one leads it --------------

/// Replicas of a shard, or fewer if the cluster has fewer nodes.
inline constexpr std::size_t replicas_wanted = 3;
/// Replicas of the control group; more from `control_nodes_large` nodes on.
inline constexpr std::size_t control_replicas = 3;
inline constexpr std::size_t control_replicas_large = 5;
inline constexpr std::size_t control_nodes_large = 5;
/// Nodes that an operator names for one shard. Beyond: `bad_request`.
inline constexpr std::size_t placement_nodes_max = 16;
/// How often a controller checks whether there is work for it.
inline constexpr auto control_tick = 250ms;
/// How often the leading controller sends its map and plans, and nodes report.
inline constexpr auto control_interval = 2s;
/// How long a node trusts its map without hearing the leading controller.
/// Beyond: the settings may have changed, so it removes nothing by them, and
/// answers registrations and sign-ons with `unavailable`. After a start, logins
/// wait this long for the first map.
inline constexpr auto map_lease = 3 * control_interval;
/// How often a rebalancer checks the groups that its node leads.
inline constexpr auto rebalancer_tick = 250ms;
/// Shards whose replicas one node's rebalancer moves at a time.
inline constexpr std::size_t moves_at_a_time = 2;
/// A shard whose log never had more entries has hardly anything to copy, and
/// moves without waiting for the others. So a new cluster forms at once.
inline constexpr std::uint64_t small_move_entries_max = 16;
/// After a new map or a lost link, a controller reports and plans with every
/// tick for this long.
inline constexpr auto quick_reports_time = 4s;
/// After this long without progress, a move lets another shard go first.
inline constexpr auto move_patience = 30s;
/// Waits after a step that failed (doubled, with jitter).
inline constexpr auto move_retry_min = 250ms;
inline constexpr auto move_retry_max = 5s;
/// How often a rebalancer looks for replicas that their group has removed, and
/// whether a standby that it waits for still exists.
inline constexpr auto orphan_interval = 10s;
/// Groups that one node hands over at a time. It leads the others until then.
inline constexpr std::size_t leadership_transfers_max = 4;
/// Time for the successor to be elected, and how often the node checks it.
inline constexpr auto leadership_transfer_timeout = 2s;
inline constexpr auto leadership_transfer_poll = 20ms;
/// The wait before a node that has returned gets leaders, and before a second
/// try to hand over. Above `link_retry_max`, so that the node has all its
/// links.
inline constexpr auto leader_settle = 5s;
/// How long a stopping node waits for other nodes to lead its groups.
inline constexpr auto quiesce_time = 3s;
/// A draining node sends its clients away within this time, a few at a time.
/// Clients that stay beyond the second time do not hold up the drain.
inline constexpr auto drain_spread = 10s;
inline constexpr auto drain_patience = 30s;

// -- healing: the replicas of a node that stays away are made again -----------

/// The setting `replace-after`.
inline constexpr std::chrono::seconds replace_after_default = 10min;
inline constexpr std::chrono::seconds replace_after_max = 30 * 24h;
/// A node is back when it has answered for this long, or for `replace-after` if
/// that is less. A shorter visit only interrupts the count of its absence.
inline constexpr std::chrono::seconds node_return_time = 10s;
/// Groups of the cluster that copy to a new replica. Beyond: healing waits.
inline constexpr std::size_t heals_at_a_time = 8;
/// The name of a zone, as long as a label of Kubernetes. Beyond: no start.
inline constexpr std::size_t zone_bytes_max = 63;

// -- discovery: beyond a limit, the values that came last are ignored ---------

inline constexpr std::size_t cluster_name_bytes_max = 64;
/// HOST:PORT of a node, or the URL of its clients.
inline constexpr std::size_t address_bytes_max = 256;
inline constexpr std::size_t discovery_addresses_max = 256;
inline constexpr std::size_t discovery_datagram_bytes_max = 512;
/// Addresses from multicast at which no node has answered yet.
inline constexpr std::size_t discovery_rumours_max = 32;
/// How often a waiting node asks by multicast, and asks the name server.
inline constexpr auto discovery_ask_interval = 1s;
/// How often a member does that, and greets the nodes that it has no link to.
inline constexpr auto discovery_watch_interval = 5s;
/// How often a node looks for changes of its machine's addresses.
inline constexpr auto discovery_interface_interval = 2s;
/// How long a node remembers an address, or another cluster of its name.
inline constexpr auto discovery_memory = 3 * discovery_watch_interval;
/// Shortest time between two answers. Each one goes to all nodes that ask.
inline constexpr auto discovery_answer_interval = 200ms;
/// How long a node that may start a cluster looks for an existing one first.
inline constexpr auto discovery_listen_time = 1500ms;
/// How often a node that waits for a cluster says so in its log.
inline constexpr auto discovery_say_interval = 10s;
/// Addresses without an answer that a waiting node names.
inline constexpr std::size_t discovery_problems_shown = 3;

// -- founding -----------------------------------------------------------------

/// The highest `--bootstrap-expect`. Further nodes simply join.
inline constexpr std::uint16_t bootstrap_expected_max = 32;
/// Mean pause between two rounds of greetings.
inline constexpr auto bootstrap_round_pause = 200ms;
/// How long a node that has fallen silent holds up a founding: an empty one,
/// and one that may be a member of a cluster.
inline constexpr auto bootstrap_voter_timeout = 5s;
inline constexpr auto bootstrap_member_timeout = 60s;

} // namespace caucus::limits
