// The actors that write the log and the tables of all shards, and the guard
// that watches their disk. All three block, so each has a thread of its own.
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

/// Group commit: writes all jobs that wait in the mailbox in one batch, with
/// one sync. So the slower the disk, the larger the batches.
///
/// After a failed write or sync it calls `fatal` and answers nobody any more. A
/// failed fsync must not be repeated (Rebello et al., "Can Applications Recover
/// from fsync Failures?", 2020).
log_writer_actor spawn_log_writer(caf::actor_system& system,
                                  storage::log_store* store,
                                  std::shared_ptr<disk_stats> stats,
                                  fatal_handler fatal);

/// Changes the tables: carries out the commands of committed log entries.
///
/// Like the log writer, but without a sync: after a crash the log is replayed.
/// Jobs of one shard that wait together become one request, so that the store
/// sees each shard once per batch. If a write fails or an entry cannot be read,
/// the process ends, because replicas must not diverge.
applier_actor spawn_applier(caf::actor_system& system,
                            storage::state_writer* store,
                            std::shared_ptr<disk_stats> stats,
                            fatal_handler fatal);

struct disk_guard_deps {
  services_ptr services;
  /// The statistics of all threads whose writes a send waits for.
  std::vector<std::shared_ptr<const disk_stats>> writers;
  /// Bytes that the node can still write. Empty: unknown.
  std::function<std::optional<std::uint64_t>()> free;
  std::uint64_t min_free = 0;
};

/// Checks every limits::disk_look_interval whether the disk is fast enough and
/// has room. Sets node_services::room, and tells the rebalancer when the node
/// should stop leading and when it may lead again.
disk_guard_actor spawn_disk_guard(caf::actor_system& system,
                                  disk_guard_deps deps);

} // namespace caucus
