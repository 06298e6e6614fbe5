// What nodes tell each other about their disks, to detect a rollback.
#pragma once

#include "model/ids.hpp"
#include "support/version_marks.hpp"

#include <cstdint>
#include <vector>

namespace caucus::cluster {

/// One process that has written to a data folder.
struct disk_run {
  static constexpr version_number added_in = 4;

  std::uint64_t id = 0;    // random
  std::uint64_t begin = 0; // the store's last sequence number before its start

  bool operator==(const disk_run&) const = default;
};

/// Identifies the synced writes of one data folder, as index and term identify
/// the entries of a Raft log. A folder that was rolled back uses the same
/// sequence numbers again, but in another run.
struct disk_history {
  static constexpr version_number added_in = 4;

  node_id node{};
  std::uint64_t folder = 0;     // its random id: node numbers are reused
  std::uint64_t synced = 0;     // the store's sequence number at a log sync
  std::vector<disk_run> runs{}; // oldest first

  bool operator==(const disk_history&) const = default;
};

/// Why a node must never link to another one again.
enum class quarantine_cause : std::uint8_t {
  none = 0,
  rolled_back = 1,  // its disk has lost writes that it had acknowledged
  contradicted = 2, // a leader lacks entries that this node has seen committed
  last = contradicted,
};

/// What one node knows. It stores this, and sends it in each link's handshake.
struct disk_report {
  static constexpr version_number added_in = 4;

  disk_history own{};
  std::vector<disk_history> others{};
  quarantine_cause quarantine = quarantine_cause::none;

  bool operator==(const disk_report&) const = default;
};

} // namespace caucus::cluster
