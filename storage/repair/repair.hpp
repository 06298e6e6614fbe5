// Builds a working database from the intact parts of a corrupt one.
#pragma once

#include "model/ids.hpp"
#include "storage/repair/row_gap.hpp"
#include "support/expected.hpp"

#include <filesystem>
#include <map>
#include <string>
#include <vector>

namespace caucus::storage {

struct rocks_handles;

/// What a repair knows about the damage to one shard.
struct shard_damage {
  row_gaps gaps{};
  std::vector<std::string> losses{}; // its lines of `repair_report::gone`
  /// Up to this index, no-ops may stand in for lost Raft log entries.
  log_index last_lost_entry{};
  /// The first of those no-ops after the applied index. 0 if there is none.
  log_index first_skipped_entry{};
  /// Any of its rows may be missing or outdated.
  bool is_unreliable = false;
  bool may_lack_entries = false; // the end of its Raft log is unreadable

  [[nodiscard]] bool is_intact() const {
    return gaps.empty() && losses.empty() && !is_unreliable;
  }
};

struct repair_report {
  /// The known data losses: shards, Raft log entries, conversations and
  /// messages. An empty list does not prove that nothing was lost.
  std::vector<std::string> gone{};
  /// Corrupt data that could be rebuilt from redundant information.
  std::vector<std::string> recovered{};
  std::map<shard_id, shard_damage> shards{}; // only the damaged ones
  /// The lines of `gone` about the newest changes of unknown shards.
  std::vector<std::string> lost_writes{};
  /// True if any shard may have lost its newest changes without a trace.
  bool may_lack_writes = false;

  /// Records that `shard` has lost `what`.
  void lose(shard_id shard, const std::string& what);
  void lose_writes(const std::string& line);
};

enum class gap_handling : std::uint8_t {
  close, // repair the tables around unreadable rows, and report those as lost
  keep,  // leave that to a `shard_patch`, which may find the rows elsewhere
};

/// Reads the data directory `from` without modifying it, and writes the
/// repaired database to `to`, which must not exist. The caller must hold the
/// directory_lock of `from`. Blocks until all data has been read. After a
/// failure, do not use the repaired copy.
///
/// Use the result only as a single node: a replica that has lost entries must
/// never vote in a cluster.
expected<repair_report> repair(const std::filesystem::path& from,
                               const std::filesystem::path& to,
                               gap_handling gaps = gap_handling::close);

/// Deletes a shard's damaged rows, and fills gaps in its conversations with
/// placeholders that appear as deleted messages. Rebuilds lost conversation and
/// file rows. Throws std::runtime_error on disk errors.
void repair_shard_tables(const rocks_handles& handles, shard_id shard,
                         repair_report& report);

/// Uses the other shards to find out what was in the gaps of `report.shards`.
/// Restores lost members from their own conversation lists, and reports lost
/// conversations, accounts and other records. Call this after
/// `repair_shard_tables`. Throws std::runtime_error on disk errors.
void trace_lost_rows(const rocks_handles& handles, repair_report& report);

} // namespace caucus::storage
