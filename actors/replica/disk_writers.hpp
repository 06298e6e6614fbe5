// The actors that write the Raft logs and tables of all shards, and the disk
// guard that monitors the disk. All three block, so each has its own thread.
#pragma once

#include "actors/runtime/fatal.hpp"
#include "actors/services/disk_stats.hpp"
#include "actors/services/services.hpp"
#include "storage/rocks/log_store.hpp"
#include "storage/rocks/state_writer.hpp"

#include <functional>
#include <memory>
#include <optional>
#include <vector>

namespace caucus {

/// Spawns the log writer, which implements group commit: all queued jobs are
/// written in one batch with one sync. A slower disk results in larger batches.
///
/// After a failed write or sync, the actor calls `fatal` and stops responding.
/// A failed fsync must not be retried (Rebello et al., "Can Applications
/// Recover from fsync Failures?", 2020).
log_writer_actor spawn_log_writer(caf::actor_system& system,
                                  storage::log_store* store,
                                  std::shared_ptr<disk_stats> stats,
                                  fatal_handler fatal);

/// Spawns an applier, which applies committed Raft log entries to the tables.
///
/// It batches like the log writer but does not sync, because the log is
/// replayed after a crash. Queued jobs for the same shard are merged, so each
/// shard appears once per batch. A failed write or an undecodable entry
/// terminates the process, because replicas must not diverge.
applier_actor spawn_applier(caf::actor_system& system,
                            storage::state_writer* store,
                            std::shared_ptr<disk_stats> stats,
                            fatal_handler fatal);

struct disk_guard_deps {
  services_ptr services;
  /// Statistics of every disk thread on the critical path of sending a message.
  std::vector<std::shared_ptr<const disk_stats>> writers;
  /// Returns the free disk space in bytes, or nullopt if it is unknown.
  std::function<std::optional<std::uint64_t>()> free;
  std::uint64_t min_free = 0;
  std::string directory{}; // the data directory, for `caucus admin status`
};

/// Checks disk latency and free space every limits::disk_look_interval. Updates
/// node_status::space_level, and notifies the rebalancer when the node becomes
/// unfit to lead or recovers.
disk_guard_actor spawn_disk_guard(caf::actor_system& system,
                                  disk_guard_deps deps);

} // namespace caucus
