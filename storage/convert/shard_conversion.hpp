// Converts the shards of schema 4 or 6 with today's state machine.
#pragma once

#include "storage/convert/early_store.hpp"
#include "storage/restore/offline_store.hpp"

#include <cstdint>
#include <map>
#include <string>

namespace caucus::storage {

/// What a conversion has read from the old shards besides their content.
struct conversion_counts {
  std::uint64_t unapplied_entries = 0; // Raft log entries, now applied
  // Rows that are not converted.
  std::uint64_t feed_events = 0;
  std::uint64_t write_quotas = 0;
};

/// Rebuilds a shard in `to`, which must be at `first_version`, and then applies
/// the rest of its old Raft log. `newest_ms` bounds the timestamps in all old
/// message ids. After the last shard, call `reconcile_shards`, which rebuilds
/// what shards copy to each other. Throws std::runtime_error.
void convert_shard(const early_store& from, shard_id shard, unix_ms newest_ms,
                   offline_store& to, conversion_counts& counts);

/// Returns the settings of the control group, after its whole Raft log.
[[nodiscard]] std::map<std::string, std::string>
read_early_settings(const early_store& from);

/// Makes all public groups private, without using a seq, and returns their
/// number. Today all users can find a public group, while the old builds
/// required its id. No command for a conversation may follow, because this
/// bypasses the state machine's cache.
std::uint64_t close_open_groups(offline_store& store);

} // namespace caucus::storage
