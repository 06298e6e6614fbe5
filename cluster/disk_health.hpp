// Decides whether a node's disk is healthy enough to lead shards and accept
// writes.
#pragma once

#include "model/ids.hpp"
#include "model/time.hpp"
#include "support/version_marks.hpp"

#include <array>
#include <chrono>
#include <cstdint>
#include <limits>
#include <map>

namespace caucus {

/// Why a node should not be a Raft leader now. The values are sent between
/// nodes: never renumber them.
enum class lead_obstacle : std::uint8_t {
  none = 0,
  slow_disk = 1, // a write has taken limits::disk_slow or longer
  low_disk = 2,  // less than --min-free is free on the disk
  stopping = 3,
  last = stopping,
};

constexpr auto added_values(lead_obstacle) {
  return std::array{added_value{lead_obstacle::stopping, 3}};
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
};

/// Tracks disk latency and free space, with hysteresis. Latency is measured on
/// in-flight writes, because a write to a stuck disk never completes.
///
/// A slow disk is healthy again after limits::disk_recovery_min without a slow
/// write. Each relapse doubles that time, so that leadership does not flap. A
/// full disk is healthy again when its free space exceeds the minimum by 25%.
class disk_health {
public:
  /// `min_free` is in bytes. 0 disables the free space check.
  explicit disk_health(std::uint64_t min_free) noexcept : min_free_(min_free) {}

  void look(const disk_facts& seen, mono_ms now) noexcept;

  [[nodiscard]] lead_obstacle obstacle() const noexcept;
  [[nodiscard]] disk_space_level space_level() const noexcept {
    return space_level_;
  }

private:
  void check_latency(const disk_facts& seen, mono_ms now) noexcept;
  void check_free_space(std::uint64_t free) noexcept;

  std::uint64_t min_free_;
  bool slow_ = false;
  mono_ms slow_at_ = 0; // when the last slow write was seen
  mono_ms well_at_ = std::numeric_limits<mono_ms>::min() / 2;
  mono_ms recovery_ = 0; // time without slow writes needed to recover
  disk_space_level space_level_ = disk_space_level::enough;
};

} // namespace caucus::cluster
