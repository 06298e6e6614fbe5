// Detects data folders that have gone back in time, as after the restore of a
// VM snapshot (docs/internals/failure_model.md#a-disk-is-rolled-back).
#pragma once

#include "cluster/health/node_problem.hpp"
#include "cluster/rollback/disk_history.hpp"

#include <atomic>
#include <functional>
#include <mutex>
#include <optional>

namespace caucus::cluster {

/// A node of which the two reports know different histories: one from before
/// its rollback, and one from after it. Empty: the reports are consistent.
[[nodiscard]] std::optional<node_id> find_fork(const disk_report& first,
                                               const disk_report& second);

/// What the node `node` itself and its peers report. `cause` is not `none`.
[[nodiscard]] node_problem describe_quarantine(node_id node,
                                               quarantine_cause cause);

/// Remembers how far each node has synced its disk, and decides whether two
/// nodes may link. It uses no clock, and accepts late or repeated messages.
/// Thread safe.
class rollback_detector {
public:
  /// Call it once, before other threads use the detector. Store `report()` with
  /// a sync before any link exists. `read_synced` returns the sequence number
  /// of this run's last log sync, or 0, and must not block.
  void start(disk_report stored, disk_run run,
             std::function<std::uint64_t()> read_synced);

  [[nodiscard]] bool has_started() const { return read_synced_ != nullptr; }

  /// Covers every vote and entry that this run has acknowledged so far.
  [[nodiscard]] std::uint64_t synced() const {
    return has_started() ? read_synced_() : 0;
  }

  [[nodiscard]] disk_report report() const;

  /// Takes a peer's handshake. Returns why the two must not link, if so.
  /// Quarantines this node if the peer knows writes that it has lost.
  [[nodiscard]] std::optional<node_problem> check_peer(const disk_report& peer);

  /// Takes a linked peer's own history, before the messages that it covers.
  /// False: the peer was rolled back, so drop them and close the link.
  [[nodiscard]] bool record(const disk_history& peer);

  /// Permanent. Only the first cause is kept.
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
  disk_history own_; // as at the start
  std::atomic<quarantine_cause> quarantine_{quarantine_cause::none};
  mutable std::mutex mutex_;
  std::vector<disk_history> others_; // at most one for each node number
};

} // namespace caucus::cluster
