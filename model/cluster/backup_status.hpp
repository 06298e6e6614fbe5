// The backup status of the cluster, as seen by one node.
#pragma once

#include "model/time.hpp"

#include <cstdint>
#include <string>
#include <string_view>

namespace caucus {

/// The name of calls to a backup destination, for the `watchdog`.
inline constexpr std::string_view backup_activity = "the backup destination";

struct backup_status {
  bool is_on = false;            // the node makes scheduled backups
  bool is_on_other_disk = false; // also true for an S3 bucket
  unix_ms last_ms = 0; // when the last complete backup began; 0: never
  /// The most days for which scheduled backups keep deleted text, if `is_on`.
  std::uint32_t deleted_text_days = 0;
  /// A message for the operator if this node's last backup failed or is
  /// incomplete.
  std::string problem{};
  // Counters since the process started.
  std::uint64_t failures = 0;
  std::uint64_t sent_bytes = 0;
};

} // namespace caucus
