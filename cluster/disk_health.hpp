// Decides whether a node's disk is healthy enough to lead shards and accept
// writes.
#pragma once

#include "cluster/hysteresis.hpp"
#include "model/ids.hpp"
#include "model/time.hpp"
#include "support/recent_samples.hpp"
#include "support/version_marks.hpp"

#include <array>
#include <chrono>
#include <cstdint>
#include <map>

namespace caucus {

/// Why a node should not be a Raft leader now. The values are sent between
/// nodes: never renumber them.
enum class lead_obstacle : std::uint8_t {
  none = 0,
  slow_disk = 1, // one write is very slow, or most syncs are slow
  low_disk = 2,  // less than --min-free is free on the disk
  stopping = 3,
  slow_network = 4, // see network_health.hpp
  damaged_data = 5, // see node_status::has_damaged_data
  last = damaged_data,
};

constexpr auto added_values(lead_obstacle) {
  return std::array{added_value{lead_obstacle::stopping, 3},
                    added_value{lead_obstacle::slow_network, 5},
                    added_value{lead_obstacle::damaged_data, 5}};
}

/// Contains only the nodes that should not be Raft leaders.
using lead_obstacles = std::map<node_id, lead_obstacle>;

/// How much free space is left on a node's disk.
enum class disk_space_level : std::uint8_t {
  enough,
  low,       // below --min-free: leaders reject commands that add data
  exhausted, // see limits::free_bytes_min: the node writes nothing
};

/// The name for log lines, for example `slow_disk`.
[[nodiscard]] const char* name_of(lead_obstacle obstacle) noexcept;

} // namespace caucus

namespace caucus::cluster {

/// One measurement of the disk.
struct disk_facts {
  /// Age of the oldest write that has not finished.
  std::chrono::milliseconds oldest_write{};
  std::uint64_t free = 0; // bytes that the node may still write
  /// The duration of the last Raft log sync, and when it ended. 0: none yet.
  std::int64_t sync_us = 0;
  mono_ms synced_at = 0;
};

/// Tracks disk latency and free space, with hysteresis. Latency is measured on
/// in-flight writes, because a write to a stuck disk never completes.
/// Sync times are sampled per write and not per second, so that a slow disk is
/// also found on a node with few writes.
///
/// A full disk is healthy again when its free space exceeds the minimum by 25%.
class disk_health {
public:
  /// `min_free` is in bytes. 0 disables the free space check.
  explicit disk_health(std::uint64_t min_free) noexcept : min_free_(min_free) {}

  void look(const disk_facts& seen, mono_ms now);

  [[nodiscard]] lead_obstacle obstacle() const noexcept;
  [[nodiscard]] disk_space_level space_level() const noexcept {
    return space_level_;
  }

  /// The median of the recent syncs, in microseconds. 0 before the first.
  [[nodiscard]] std::int64_t sync_us() const { return syncs_.median(); }
  /// Whether the disk is slow for most syncs, and not just for a single write.
  [[nodiscard]] bool has_slow_syncs() const noexcept { return has_slow_syncs_; }

private:
  void check_latency(const disk_facts& seen, mono_ms now);
  void check_free_space(std::uint64_t free) noexcept;

  std::uint64_t min_free_;
  hysteresis slow_;
  bool has_slow_syncs_ = false;
  recent_samples<limits::disk_samples> syncs_;
  mono_ms next_sample_at_ = 1;
  disk_space_level space_level_ = disk_space_level::enough;
};

} // namespace caucus::cluster
