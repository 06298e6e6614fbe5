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
    case lead_obstacle::slow_network: return "slow_network";
    case lead_obstacle::damaged_data: return "damaged_data";
  }
  return "none";
}

} // namespace caucus

namespace caucus::cluster {

void disk_health::look(const disk_facts& seen, mono_ms now) {
  check_latency(seen, now);
  check_free_space(seen.free);
}

void disk_health::check_latency(const disk_facts& seen, mono_ms now) {
  if (seen.synced_at >= next_sample_at_) {
    syncs_.add(seen.sync_us);
    next_sample_at_ = seen.synced_at + in_ms(limits::disk_sample_interval);
  }
  const bool are_syncs_slow = syncs_.stay_above(in_us(limits::disk_well));
  const auto limit = slow_.is_active() ? limits::disk_well : limits::disk_slow;
  slow_.observe(are_syncs_slow || seen.oldest_write >= limit, now);
  has_slow_syncs_ = are_syncs_slow || (has_slow_syncs_ && slow_.is_active());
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
  return slow_.is_active() ? lead_obstacle::slow_disk : lead_obstacle::none;
}

} // namespace caucus::cluster
