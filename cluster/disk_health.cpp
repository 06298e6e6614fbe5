// Decides whether a node's disk is healthy enough to lead shards and accept
// writes.
#include "cluster/disk_health.hpp"

#include "model/limits.hpp"

#include <algorithm>

namespace caucus {

const char* name_of(lead_obstacle obstacle) noexcept {
  switch (obstacle) {
    case lead_obstacle::none: break;
    case lead_obstacle::slow_disk: return "slow_disk";
    case lead_obstacle::low_disk: return "low_disk";
    case lead_obstacle::stopping: return "this node is shutting down";
  }
  return "none";
}

} // namespace caucus

namespace caucus::cluster {

void disk_health::look(const disk_facts& seen, mono_ms now) noexcept {
  check_latency(seen, now);
  check_free_space(seen.free);
}

void disk_health::check_latency(const disk_facts& seen, mono_ms now) noexcept {
  const auto limit = slow_ ? limits::disk_well : limits::disk_slow;
  if (seen.oldest_write >= limit) {
    if (!slow_) {
      const bool relapse = now - well_at_ < in_ms(limits::disk_relapse_time);
      recovery_ = relapse
                    ? std::min(2 * recovery_, in_ms(limits::disk_recovery_max))
                    : in_ms(limits::disk_recovery_min);
    }
    slow_ = true;
    slow_at_ = now;
  } else if (slow_ && now - slow_at_ >= recovery_) {
    slow_ = false;
    well_at_ = now;
  }
}

void disk_health::check_free_space(std::uint64_t free) noexcept {
  const auto quarter = min_free_ / 4;
  const auto rejects = space_level_ != disk_space_level::enough;
  const auto floor = std::min(quarter, limits::free_bytes_min);
  if (free
      < floor + (space_level_ == disk_space_level::exhausted ? floor / 4 : 0))
    space_level_ = disk_space_level::exhausted;
  else if (free < min_free_ + (rejects ? quarter : 0))
    space_level_ = disk_space_level::low;
  else
    space_level_ = disk_space_level::enough;
}

lead_obstacle disk_health::obstacle() const noexcept {
  if (space_level_ != disk_space_level::enough)
    return lead_obstacle::low_disk;
  return slow_ ? lead_obstacle::slow_disk : lead_obstacle::none;
}

} // namespace caucus::cluster
