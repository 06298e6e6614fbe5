// The disk write histories that nodes exchange to detect a disk rollback.
#pragma once

#include "model/ids.hpp"
#include "support/version_marks.hpp"

#include <cstdint>
#include <vector>

namespace caucus::cluster {

/// One run of the server process on a data directory.
struct disk_run {
  static constexpr version_number added_in = 4;

  std::uint64_t id = 0;    // random
  std::uint64_t begin = 0; // RocksDB's last sequence number before this run

  bool operator==(const disk_run&) const = default;
};

/// Identifies the synced writes of one data directory, much as index and term
/// identify Raft log entries. After a rollback, the directory reuses the same
/// sequence numbers, but in a different process run (`disk_run`).
struct disk_history {
  static constexpr version_number added_in = 4;

  node_id node{};
  /// The data directory's random id, needed because node ids are reused.
  std::uint64_t directory_id = 0;
  std::uint64_t synced = 0;     // RocksDB's sequence number at a WAL sync
  std::vector<disk_run> runs{}; // oldest first

  bool operator==(const disk_history&) const = default;
};

/// Why a node is quarantined, which permanently bars it from connecting to
/// other nodes.
enum class quarantine_cause : std::uint8_t {
  none = 0,
  rolled_back = 1,  // its disk has lost writes that it had acknowledged
  contradicted = 2, // a leader lacks entries that this node has seen committed
  last = contradicted,
};

/// How far this node and its peers have synced their disks, as far as this node
/// knows. The node persists this report and sends it whenever it connects to a
/// peer, so that a disk rollback is detected.
struct disk_report {
  static constexpr version_number added_in = 4;

  disk_history own{};
  std::vector<disk_history> others{};
  quarantine_cause quarantine = quarantine_cause::none;

  bool operator==(const disk_report&) const = default;
};

} // namespace caucus::cluster
