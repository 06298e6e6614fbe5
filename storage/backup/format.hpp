// What backups consist of. The structs are stored, so the rule of
// support/codec.hpp holds.
//
//   cluster-ID/backups/NUMBER-TIME-NODE  a manifest, which is written last
//   cluster-ID/shard-N/NUMBER-HASH       all that an object_ref names
//   cluster-ID/erasures/RANDOM           an erasure_list
//   cluster-ID/claim                     the only object that ever changes
#pragma once

#include "model/files/file.hpp"
#include "model/log/log.hpp"
#include "model/log/removal_commands.hpp"
#include "model/version.hpp"

#include <compare>
#include <string>
#include <vector>

namespace caucus::backups {

struct object_ref {
  std::uint64_t number = 0; // of the backup that has sent it; 0: no object
  std::string hash{};       // of its content

  auto operator<=>(const object_ref&) const = default;
};
using object_list = std::vector<object_ref>;

struct stored_file {
  std::string name{}; // as in the file store
  object_list pieces{};
};
using file_list = std::vector<stored_file>;

struct log_segment {
  static constexpr version_number added_in = 3;

  std::vector<log_entry> entries{};
};

using erasure_list = std::vector<remove_user>;

/// One shard in one backup: its rows at `base`, and the log from there on.
struct shard_index {
  static constexpr version_number added_in = 3;

  snapshot_meta base{};
  object_ref rows{}; // an object_list of chunks, as in `storage::chunk_rows`
  log_index purge_through{}; // as in the `job_queue` of the base
  object_list log{};         // each is a log_segment
  log_index applied{};
  std::uint64_t applied_hash = 0; // of that entry; 0: it was cut off already
  object_ref files{};             // a file_list
  file_list new_files{};
  std::vector<file_id> missing_files{}; // the next backup tries them again
  std::uint64_t bytes = 0;              // of rows and entries
};

struct kept_backup {
  std::string name{};
  unix_ms began_ms = 0;
  bool is_behind = false; // in some shard
  /// The cluster went back in time after it, so later ones lack some of it.
  bool precedes_rollback = false;
};

struct manifest {
  static constexpr version_number added_in = 3;

  /// This backup, and then the earlier ones to keep, the newest first.
  std::vector<kept_backup> kept{};
  node_id writer{};
  cluster_format format{};
  unix_ms horizon_ms = 0;         // the latest of the nodes' sequencers
  object_list shards{};           // a shard_index for each Raft group
  std::vector<shard_id> behind{}; // no leader took part for these
  std::uint64_t missing_files = 0;
  std::uint64_t lost_files = 0; // those of them that the file store has lost
  std::uint64_t bytes = 0;      // of rows and entries
  std::string token_key{};      // only in an encrypted backup

  [[nodiscard]] const std::string& name() const { return kept.at(0).name; }
  [[nodiscard]] unix_ms began_ms() const { return kept.at(0).began_ms; }
  /// Whether it has all that the cluster had.
  [[nodiscard]] bool is_complete() const {
    return behind.empty() && missing_files == lost_files;
  }
};

/// A node was writing a backup at this time. It only saves double work.
struct claim {
  static constexpr version_number added_in = 3;

  node_id writer{};
  unix_ms at_ms = 0;
};

} // namespace caucus::backups
