// What actors publish about the state of their node.
#pragma once

#include "actors/messages/operator_messages.hpp"
#include "actors/services/overload_signal.hpp"
#include "actors/services/read_floor.hpp"
#include "cluster/disk_health.hpp"
#include "cluster/rollback/rollback_detector.hpp"
#include "model/cluster/backup_status.hpp"
#include "support/synchronized.hpp"

#include <atomic>
#include <map>
#include <mutex>
#include <set>
#include <utility>

namespace caucus {

/// The nodes in reach whose disks are nearly full, for any thread. The
/// rebalancer sets them.
class low_disk_nodes {
public:
  [[nodiscard]] std::set<node_id> get() const {
    if (is_empty_.load(std::memory_order_relaxed)) // read for each proposal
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

/// The current problems of this node, at most one per subject. Callers must
/// bound the number of their subjects. Thread safe.
class node_problems {
public:
  /// Returns whether the problem is new or has changed, so that the caller can
  /// log it once.
  bool set(const std::string& subject, const node_problem& problem) {
    std::lock_guard lock{mutex_};
    return std::exchange(by_subject_[subject], problem) != problem;
  }

  /// Returns whether the subject had a problem.
  bool clear(const std::string& subject) {
    std::lock_guard lock{mutex_};
    return by_subject_.erase(subject) > 0;
  }

  [[nodiscard]] std::vector<node_problem> get() const {
    std::lock_guard lock{mutex_};
    std::vector<node_problem> all;
    for (const auto& entry : by_subject_)
      all.push_back(entry.second);
    return all;
  }

private:
  mutable std::mutex mutex_;
  std::map<std::string, node_problem> by_subject_;
};

/// Other threads read these values instead of asking an actor. Thread safe.
struct node_status {
  /// How many shards some node is known to serve, without the control group.
  /// The router updates the number.
  std::atomic<std::uint32_t> shards_ready{0};

  /// The replicas here have caught up once since the start. The health monitor
  /// sets it, and /readyz waits for it.
  std::atomic<bool> has_caught_up{false};

  /// Flags that say what readers of the event feed wait for: a stored event, or
  /// a live one such as typing. The router sets them. The relays tell the
  /// router when such an event passes.
  static constexpr unsigned stored_event = 1;
  static constexpr unsigned live_event = 2;
  std::atomic<unsigned> feed_awaited{0};

  read_floor reads; // whether histories can be read from this node's own tables

  overload_signal overload;

  /// A quarantined node has no links, and its replicas do nothing.
  cluster::rollback_detector rollback;

  /// Until this time, a link counts as relayed through a third node. Both ends
  /// of such a link and the node in between keep extending it.
  std::atomic<mono_ms> relayed_until{0};

  /// The address of a node of another cluster with this name. Empty: none.
  synchronized<std::string> other_cluster;

  /// How much room the disk of this node has. The disk guard updates it.
  std::atomic<disk_room> room{disk_room::enough};
  std::atomic<bool> has_room_for_uploads{true};
  low_disk_nodes low_disks;
  /// Age of the oldest unfinished disk write. The disk guard updates it.
  std::atomic<mono_ms> pending_write_ms{0};
  /// Of this node and all reachable ones. The rebalancer updates them.
  synchronized<lead_obstacles> obstacles;

  synchronized<backup_status> backups;

  node_problems problems; // shown by `caucus admin status`

  /// The node is stopping. Links no longer dial, because a try blocks for
  /// seconds if the other node is gone, and a purge ends its compaction.
  std::atomic<bool> stopping{false};

  [[nodiscard]] node_notices notices() const {
    const auto backup = backups.get();
    return {other_cluster.get(), backup.problem, backup.last_ms,
            problems.get()};
  }
};

} // namespace caucus
