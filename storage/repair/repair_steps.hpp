// The steps of a repair. Only repair*.cpp includes this file. A step that fails
// throws, and `repair` reports why.
#pragma once

#include "model/log/log.hpp"
#include "storage/repair/repair.hpp"
#include "storage/rocks/rocks_handles.hpp"

#include <cstdint>
#include <filesystem>
#include <map>
#include <optional>
#include <string>
#include <vector>

namespace caucus::storage {

/// One batch of changes in RocksDB's own logs.
struct logged_batch {
  std::uint64_t log = 0;   // number of the file
  std::uint64_t first = 0; // number of its first change
  std::uint64_t end = 0;   // number after its last change
  std::string bytes{};     // in the format of RocksDB's WriteBatch
};

/// Reads every intact batch from the logs of a closed database, in order.
/// RocksDB's own recovery stops at the first damage, or skips much more.
std::vector<logged_batch> read_rocks_logs(const std::filesystem::path& dir);

/// For each column family, the first log that is not fully in its tables yet.
using first_logs = std::map<std::uint32_t, std::uint64_t>;

/// Writes the batches to the tables. Where some are missing, applies the Raft
/// entries again that they had applied.
void replay_rocks_logs(const rocks_handles& handles,
                       const std::vector<logged_batch>& batches,
                       const first_logs& first, repair_report& report);

/// Deletes a shard's tables and applies its whole log again. Does nothing and
/// returns false if the log is not complete.
bool build_tables(const rocks_handles& handles, shard_id shard);

/// Makes each Raft log begin after the entries that its tables contain, and
/// fills gaps in the rest with barriers.
void repair_logs(const rocks_handles& handles, repair_report& report);

/// Deletes damaged rows, and fills gaps in conversations with deleted messages.
void repair_tables(const rocks_handles& handles, repair_report& report);

/// The newest generation of a shard's tables that has rows.
std::optional<data_generation> newest_generation(const rocks_handles& handles,
                                                 shard_id shard);

/// The snapshot that a Raft log begins after. Entries up to it were deleted.
std::optional<snapshot_meta> find_snapshot(const rocks_handles& handles,
                                           shard_id shard);

/// Adds the line that entries of a Raft log are lost.
void report_entries(repair_report& report, shard_id shard, std::uint64_t first,
                    std::uint64_t last,
                    const std::string& problem = "cannot be read");

} // namespace caucus::storage
