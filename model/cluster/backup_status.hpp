// What a node knows about the backups of its cluster.
#pragma once

#include "model/time.hpp"

#include <cstdint>
#include <string>

namespace caucus {

struct backup_status {
  bool is_on = false;            // the node has `--backup-to`
  bool is_on_other_disk = false; // or in a bucket
  unix_ms last_ms = 0; // when the last complete backup began; 0: never
  /// For the operator: the last backup here has failed, or is incomplete.
  std::string problem{};
  // Since the start:
  std::uint64_t failures = 0;
  std::uint64_t sent_bytes = 0;
};

} // namespace caucus
