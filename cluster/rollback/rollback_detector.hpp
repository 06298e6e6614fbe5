// Detects data directories that were rolled back, for example by restoring a VM
// snapshot (docs/internals/failure_model.md#a-disk-is-rolled-back).
#pragma once

#include "cluster/health/node_problem.hpp"
#include "cluster/rollback/disk_history.hpp"

#include <atomic>
#include <functional>
#include <mutex>
#include <optional>

namespace caucus::cluster {

/// Returns a node for which the two reports hold diverging disk write
/// histories, from before and after a rollback. Returns nullopt if the reports
/// are consistent.
[[nodiscard]] std::optional<node_id> find_fork(const disk_report& first,
                                               const disk_report& second);

/// The status message about a node that is quarantined (barred from the
/// cluster), as reported by the node and by its peers. `cause` must not be
/// `none`.
[[nodiscard]] node_problem describe_quarantine(node_id node,
                                               quarantine_cause cause);

/// Tracks how far each node has synced its disk, and decides whether two nodes
/// may connect. It uses no clock, and tolerates late or duplicate messages.
/// Thread safe.
class rollback_detector {
public:
  /// Call this once, before other threads use the detector. Persist and sync
  /// `report()` before connecting to any node. `read_synced` returns the
  /// sequence number of this process's last WAL sync, or 0, and must not block.
  void start(disk_report stored, disk_run run,
             std::function<std::uint64_t()> read_synced);

  [[nodiscard]] bool has_started() const { return read_synced_ != nullptr; }

  /// The last synced RocksDB sequence number. It covers every vote and Raft log
  /// entry that this process has acknowledged.
  [[nodiscard]] std::uint64_t synced() const {
    return has_started() ? read_synced_() : 0;
  }

  [[nodiscard]] disk_report report() const;

  /// Checks the disk write histories in a peer's handshake, and returns a
  /// problem if the connection must be rejected. Bars this node from the
  /// cluster (quarantine) if the peer has a record of writes that this node has
  /// lost.
  [[nodiscard]] std::optional<node_problem> check_peer(const disk_report& peer);

  /// Records a connected peer's disk write history. Call this before processing
  /// the messages that the history covers. Returns false if the peer was rolled
  /// back; the caller must then drop those messages and close the connection.
  [[nodiscard]] bool record(const disk_history& peer);

  /// Permanently bars this node from connecting to other nodes. Only the first
  /// cause is kept.
  void enter_quarantine(quarantine_cause cause);
  [[nodiscard]] quarantine_cause quarantine() const { return quarantine_; }
  [[nodiscard]] bool is_quarantined() const {
    return quarantine_ != quarantine_cause::none;
  }

private:
  // The caller holds the mutex.
  [[nodiscard]] disk_report make_report() const;
  [[nodiscard]] bool has_lost(const disk_history& seen) const;
  disk_history& find_or_add(const disk_history& other);

  std::function<std::uint64_t()> read_synced_;
  disk_history own_; // this node's history at startup
  std::atomic<quarantine_cause> quarantine_{quarantine_cause::none};
  mutable std::mutex mutex_;
  std::vector<disk_history> others_; // at most one per node id
};

} // namespace caucus::cluster
