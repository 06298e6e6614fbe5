// Interfaces of the actors for cluster membership, rebalancing and backups.
#pragma once

#include "actors/messages/cluster_messages.hpp"

#include <caf/all.hpp>

namespace caucus {

/// CONTROLLER: one per node. The leading controller, on the leader of the
/// metadata Raft group, admits nodes, plans replica placement and publishes the
/// cluster map. The others store the latest map and report their node's status.
using controller_actor = caf::typed_actor<
  // A cluster map from a peer. Adopted if it is newer than the local map.
  caf::result<void>(cluster_map),
  // A node's status report to the leading controller.
  caf::result<void>(node_report),
  // Usage statistics and token signing keys, which each controller broadcasts
  // to all others.
  caf::result<void>(cluster::activity_sample),
  caf::result<void>(store_token_keys),
  // An admin request, from an operator or forwarded by another node.
  caf::result<admin_response>(admin_call),
  // A request to join the cluster, sent directly or forwarded by a peer. See
  // join_actor for the errors.
  caf::result<join_response>(join_request),
  // From the router: a peer became reachable or unreachable.
  caf::result<void>(link_changed),
  // Background job progress, to include in the next node_report.
  caf::result<void>(node_jobs),
  // INTERNAL: a timer that fires every limits::control_tick.
  caf::result<void>(caf::tick_atom)>;

/// Admits new nodes. The controller implements this.
using join_actor = caf::typed_actor<
  // Admits a node to the cluster. errc::unavailable can be retried. Permanent
  // errors are errc::forbidden (wrong cluster), errc::node_taken (node id in
  // use) and errc::node_removed.
  caf::result<join_response>(join_request)>;

/// REBALANCER: one per node. For each Raft group that this node leads, moves
/// replicas step by step to the nodes assigned in the cluster map.
using rebalancer_actor = caf::typed_actor<
  // The latest cluster map, from this node's controller.
  caf::result<void>(cluster_map),
  // From the router: a peer became reachable or unreachable.
  caf::result<void>(link_changed),
  // Returns the last polled status of each local replica.
  caf::result<std::vector<replica_brief>>(read_replicas),
  // Transfers all leaderships away. Returns how many remain on this node.
  caf::result<std::uint32_t>(quiesce),
  // Whether a node is fit to lead shards. Sent by the local disk monitor and by
  // peers.
  caf::result<void>(node_fitness),
  // INTERNAL: a timer that fires every limits::rebalancer_tick.
  caf::result<void>(caf::tick_atom)>;

/// BACKUP SOURCE: one per node. Serves local shards to a node running a backup.
using backup_source_actor = caf::typed_actor<
  // Takes a read snapshot, and returns the Raft groups that it contains.
  caf::result<store_copy>(freeze_store),
  // Reads the next chunk of the backup's snapshot. Fails with errc::conflict
  // and a message if the snapshot is gone or unreadable.
  caf::result<storage::frozen_page>(read_frozen),
  // Responds once the hold is on disk.
  caf::result<void>(log_hold),
  // Requests an early backup if the entries are held.
  caf::result<void>(truncation_notice),
  // Lets RocksDB delete the files that a purge has replaced.
  caf::result<void>(revoke_backup_snapshots),
  // INTERNAL: releases snapshots if the node running the backup is unreachable
  // or idle, and releases expired log holds.
  caf::result<void>(caf::tick_atom)>;

/// BACKUP: one per node: backs up the whole cluster.
using backup_actor = caf::typed_actor<
  // INTERNAL: the timer for scheduled backups. The node sends the first tick
  // once `services` is initialised.
  caf::result<void>(caf::tick_atom),
  // Responds once the backup has succeeded, failed or been skipped.
  caf::result<void>(back_up_early),
  // Runs a manual backup, after any backup in progress has finished. On
  // failure, returns errc::conflict with a human-readable message.
  caf::result<backup_report>(back_up)>;

/// ERASURE RECORDER: one per node: adds account deletions to the list in the
/// node's backup destinations.
using erasure_recorder_actor = caf::typed_actor<
  // Responds once the write has succeeded or failed. A failed write is retried.
  caf::result<void>(record_erasure),
  // From the router: a leader has started or resumed serving a shard.
  caf::result<void>(leader_change),
  // Writes what is left, before the node stops.
  caf::result<void>(caf::close_atom),
  // INTERNAL: the timer for reads and retries, and the end of a batch.
  caf::result<void>(caf::tick_atom), caf::result<void>(caf::flush_atom)>;

} // namespace caucus
