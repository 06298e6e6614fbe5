// Node status values that actors publish for other threads to read.
#pragma once

#include "actors/messages/operator_messages.hpp"
#include "actors/services/deferral_clock.hpp"
#include "actors/services/overload_signal.hpp"
#include "actors/services/peer_clocks.hpp"
#include "actors/services/presence_directory.hpp"
#include "actors/services/read_floor.hpp"
#include "cluster/disk_health.hpp"
#include "cluster/link_latency.hpp"
#include "cluster/rollback/rollback_detector.hpp"
#include "model/cluster/backup_status.hpp"
#include "model/limits.hpp"
#include "support/synchronized.hpp"

#include <array>
#include <atomic>
#include <map>
#include <mutex>
#include <set>
#include <utility>

namespace caucus {

/// The reachable nodes whose disks are nearly full. Updated by the rebalancer.
/// Thread safe.
class low_disk_nodes {
public:
  [[nodiscard]] std::set<node_id> get() const {
    // Lock-free fast path, because this runs for every Raft proposal.
    if (is_empty_.load(std::memory_order_relaxed))
      return {};
    std::lock_guard lock{mutex_};
    return nodes_;
  }

  void put(node_id node, bool is_low) {
    std::lock_guard lock{mutex_};
    if (is_low)
      nodes_.insert(node);
    else
      nodes_.erase(node);
    is_empty_ = nodes_.empty();
  }

private:
  mutable std::mutex mutex_;
  std::set<node_id> nodes_;
  std::atomic<bool> is_empty_{true};
};

/// The current problems of this node, by `subject`, a key that the caller
/// chooses. Callers must bound the number of their subjects. Thread safe.
class node_problems {
public:
  /// Replaces the subject's problems. Returns whether they have changed, so
  /// that the caller can log them once.
  bool set_all(const std::string& subject, std::vector<node_problem> problems) {
    std::lock_guard lock{mutex_};
    if (problems.empty())
      return by_subject_.erase(subject) > 0;
    return std::exchange(by_subject_[subject], problems) != problems;
  }

  bool set(const std::string& subject, const node_problem& problem) {
    return set_all(subject, {problem});
  }

  bool clear(const std::string& subject) { return set_all(subject, {}); }

  [[nodiscard]] std::vector<node_problem> get() const {
    std::lock_guard lock{mutex_};
    std::vector<node_problem> all;
    for (const auto& [subject, problems] : by_subject_)
      all.insert(all.end(), problems.begin(), problems.end());
    return all;
  }

private:
  mutable std::mutex mutex_;
  std::map<std::string, std::vector<node_problem>> by_subject_;
};

/// Other threads read these values instead of asking an actor. Thread safe.
struct node_status {
  /// Number of shards with a known serving leader, excluding the metadata Raft
  /// group. Updated by the router.
  std::atomic<std::uint32_t> shards_ready{0};

  /// Set by the health monitor once the local replicas have caught up after
  /// startup. /readyz waits for this flag.
  std::atomic<bool> has_caught_up{false};

  /// Flags for the event types that event feed consumers are long-polling for:
  /// stored events, or ephemeral ones such as typing. The router sets the
  /// flags, and relay actors notify it when they deliver a matching event.
  static constexpr unsigned stored_event = 1;
  static constexpr unsigned live_event = 2;
  std::atomic<unsigned> feed_awaited{0};

  read_floor reads; // decides whether history can be read locally

  presence_directory presence;

  overload_signal overload;
  deferral_clock deferral;
  peer_clocks clocks;
  /// A recent time from the `retention_clock`, or 0.
  std::atomic<unix_ms> retention_now{0};

  /// Detects a rolled-back data directory and quarantines the node, which
  /// closes its cluster links and pauses its replicas.
  cluster::rollback_detector rollback;

  /// Until this time, a cluster link counts as relayed through a third node.
  /// Both ends of such a link and the node in between keep extending it.
  std::atomic<mono_ms> relayed_until{0};

  /// The address of a node in another cluster with the same name, or empty.
  synchronized<std::string> other_cluster;

  /// This node's free disk space level. Updated by the disk guard.
  std::atomic<disk_space_level> space_level{disk_space_level::enough};
  std::atomic<bool> has_space_for_uploads{true};
  low_disk_nodes low_disks;
  /// Age of the oldest unfinished disk write. Updated in disk_writers.cpp.
  std::atomic<mono_ms> pending_write_ms{0};
  /// The typical duration of a Raft log sync, or 0. Updated by the disk guard.
  std::atomic<std::int64_t> sync_us{0};
  /// Updated by the cluster links.
  synchronized<cluster::link_latencies> link_latencies;
  std::atomic<bool> has_mostly_lossy_links{false};
  /// The time to reach a quorum and back, or 0. Updated by the rebalancer.
  std::atomic<std::int64_t> round_trip_us{0};
  /// Why this node or any reachable peer is unfit to lead shards, such as a
  /// slow disk. Updated by the rebalancer.
  synchronized<lead_obstacles> obstacles;

  /// Whether this node's database is known to be corrupt, and whether one of
  /// its replicas differs from the majority. Updated in scrubber.cpp.
  std::atomic<bool> is_corrupt{false};
  std::atomic<bool> is_outvoted{false};

  /// If true, prefer another node as the source of any data.
  [[nodiscard]] bool has_damaged_data() const noexcept {
    return is_corrupt || is_outvoted;
  }

  /// Until this time, an operator counts as waiting for a purge. Extended each
  /// time that a purge coordinator polls the maintenance actor.
  std::atomic<mono_ms> purge_awaited_until{0};

  /// The period over which this node's clients should spread their reconnects.
  /// Updated by the relays, which have similar numbers of clients.
  std::atomic<std::uint32_t> reconnect_spread_ms{0};

  synchronized<backup_status> backups;
  /// By Raft group: the first log entry that backups still need, or 0. Updated
  /// in backup_source.cpp.
  std::array<std::atomic<std::uint64_t>, limits::raft_group_count> held_log{};

  node_problems problems; // shown by `caucus admin status`

  /// Set during shutdown. Cluster links stop dialling, because an attempt can
  /// block for seconds, and a running purge aborts its compaction.
  std::atomic<bool> stopping{false};
  /// Set later, when not even the list of deleted accounts may delay the exit.
  std::atomic<bool> has_stopped{false};

  [[nodiscard]] node_notices notices() const {
    const auto backup = backups.get();
    return {other_cluster.get(), backup.problem, backup.last_ms,
            problems.get(),      round_trip_us,  sync_us};
  }
};

} // namespace caucus
