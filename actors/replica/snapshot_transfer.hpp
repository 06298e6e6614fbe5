// Copies a shard's tables from one node to another, for a replica that is new
// or too far behind. The sending and receiving actors both block, so each has a
// thread of its own.
#pragma once

#include "actors/messages/interfaces/replica.hpp"
#include "actors/runtime/fatal.hpp"
#include "actors/services/link_table.hpp"
#include "actors/services/node_status.hpp"
#include "model/limits/replication.hpp"
#include "storage/rocks/snapshot_store.hpp"

namespace caucus {

/// Serves snapshot chunks to other nodes, and releases unused snapshots. The
/// store must outlive the actor.
snapshot_source_actor spawn_snapshot_source(caf::actor_system& system,
                                            storage::snapshot_store* store);

/// Downloads snapshots one shard at a time, in request order, with one chunk in
/// flight. Each replica may request one snapshot at a time. A failed write
/// terminates the process.
snapshot_fetch_actor spawn_snapshot_fetch(
  caf::actor_system& system, const link_table& links, const node_status& status,
  storage::snapshot_store* store, fatal_handler fatal,
  std::size_t bytes_per_second = limits::snapshot_bytes_per_second);

} // namespace caucus
