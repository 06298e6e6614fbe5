// The actor of one shard's replica.
#pragma once

#include "actors/replica/log_retention.hpp"
#include "actors/services/services.hpp"
#include "cluster/raft/raft_peer.hpp"

namespace caucus::storage {
class snapshot_store;
} // namespace caucus::storage

namespace caucus {

struct replica_deps {
  services_ptr services;
  /// Holds the snapshots that this replica offers to other replicas.
  storage::snapshot_store* snapshots = nullptr;
  shard_id shard;
  /// The Raft state found on disk at startup (log_store::load). Its replica id
  /// is 0 if this node does not host the shard.
  shard_log found;
  /// Raft options. The replica id in them is ignored: it is loaded from disk,
  /// or generated when the replica is created.
  replication::peer_options options;
  /// The shard's actor. Gets `leadership` when the replica's role changes.
  shard_actor owner;
  log_bounds bounds = {};
};

/// Every node runs this actor for every shard until shutdown, so its handle
/// stays valid. If the node does not host the shard, commands fail with
/// errc::unavailable. `open_replica` creates an empty replica, and
/// `close_replica` stops it and deletes its data.
///
/// A replica found on disk starts on the first tick, which the node sends once
/// `services` is initialised.
replica_actor spawn_replica(caf::actor_system& system, replica_deps deps);

} // namespace caucus
