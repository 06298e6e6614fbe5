// Interfaces of the actors that replicate a shard and write it to disk.
#pragma once

#include "actors/messages/client_messages.hpp"
#include "actors/messages/cluster_messages.hpp"
#include "actors/messages/disk_messages.hpp"

#include <caf/all.hpp>

namespace caucus {

/// REPLICA: a shard's Raft server, if this node hosts the shard. Batches
/// commands into Raft log entries, and returns each result to its proposer.
using replica_actor = caf::typed_actor<
  // Returns the command's result once applied. See router_actor for the errors.
  caf::result<apply_result>(propose),
  // Returns an empty result once local reads see all previously acknowledged
  // writes. Fails like `propose`.
  caf::result<apply_result>(read_barrier),
  // A Raft message from the shard's replica on another node.
  caf::result<void>(raft_mail),
  // Returns the replica's view of its Raft group.
  caf::result<replica_status>(read_status),
  // Creates the replica unless it exists, and returns its id.
  caf::result<replica_id>(open_replica),
  // Deletes the replica. Responds once its data is deleted from disk.
  caf::result<void>(close_replica),
  // Changes the Raft membership. Responds after the commit.
  caf::result<void>(change_members),
  // Transfers leadership. Responds once the transfer has started.
  caf::result<void>(transfer_leader),
  // From a cluster link. If the peer is the leader, an election begins.
  caf::result<void>(peer_suspected),
  // INTERNAL: compacts the Raft log to remove deleted text. The purger repeats
  // this message until the compaction is done.
  caf::result<void>(cut_log),
  // INTERNAL: a Raft log write has been synced to disk.
  caf::result<void>(log_written),
  // INTERNAL: Raft log entries have been applied to the state machine.
  caf::result<void>(entries_applied),
  // INTERNAL: a Raft timer is due, or limits::replica_tick_max has elapsed.
  caf::result<void>(caf::tick_atom)>;

/// A request to write to a Raft log. The `log_written` response carries the
/// same `ticket`, which identifies the request.
struct log_job {
  replica_actor from;
  std::shared_ptr<const log_write> write;
  std::uint64_t ticket = 0;
};

/// A request to apply committed Raft log entries to the state machine. The
/// response is `entries_applied`.
struct apply_job {
  replica_actor from;
  storage::apply_request request;
};

/// LOG WRITER: one thread per node. Performs all queued Raft log writes in one
/// batch with one sync. A failed write or sync ends the process.
using log_writer_actor = caf::typed_actor<
  // Queues a Raft log write. The replica receives log_written once the write is
  // durable.
  caf::result<void>(log_job),
  // INTERNAL: writes and syncs the queued jobs after the mailbox is drained.
  caf::result<void>(caf::flush_atom)>;

/// APPLIER: one thread for several shards. Applies all queued committed Raft
/// log entries to the state machine in one write batch, without a sync.
using applier_actor = caf::typed_actor<
  // Queues Raft log entries to apply. The replica receives the results in
  // entries_applied.
  caf::result<void>(apply_job),
  // INTERNAL: applies the queued jobs after the mailbox is drained.
  caf::result<void>(caf::flush_atom)>;

/// DISK GUARD: one per node. Monitors disk latency and free space, and notifies
/// the rebalancer of changes.
using disk_guard_actor = caf::typed_actor<
  // INTERNAL: a timer that fires every limits::disk_look_interval.
  caf::result<void>(caf::tick_atom)>;

/// SNAPSHOT SOURCE: one per node. Serves snapshots to new or lagging replicas.
using snapshot_source_actor = caf::typed_actor<
  // Returns a chunk to the node that is downloading the snapshot.
  caf::result<snapshot_chunk>(snapshot_chunk_request),
  // INTERNAL: every limits::snapshot_tick: releases unused snapshots.
  caf::result<void>(caf::tick_atom)>;

/// SNAPSHOT FETCH: one per node. Downloads the snapshots that leaders offer,
/// one shard at a time.
using snapshot_fetch_actor = caf::typed_actor<
  // Downloads a Raft snapshot. Responds once all of it is on disk, ready to be
  // installed.
  caf::result<void>(fetch_snapshot),
  // INTERNAL: requests the next snapshot chunk when due. Also deletes the
  // tables that snapshots have replaced, every limits::snapshot_tick.
  caf::result<void>(caf::tick_atom)>;

} // namespace caucus
