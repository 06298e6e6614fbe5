// Proves that a backup is intact and can be restored.
#pragma once

#include "apps/caucusd/restore/restore.hpp"

#include <cstdint>

namespace caucus::node {

struct backup_contents {
  std::uint64_t rows = 0;
  std::uint64_t users = 0;
  std::uint64_t conversations = 0;
  std::uint64_t messages = 0; // also notices, and messages that were deleted
  std::uint64_t files = 0;
  std::uint64_t files_in_bucket = 0; // named by the backup, but not part of it
};

/// Reads every file of every copy, restores the backup into the new folder
/// `to`, and reads every row there. The caller removes `to`. Blocks.
///
/// Throws std::runtime_error with one line about the first damage. Like every
/// read of the store, it aborts at a row that cannot be decoded.
[[nodiscard]] backup_contents
verify_backup(const std::vector<std::filesystem::path>& from,
              const std::filesystem::path& to,
              const restore_progress& progress);

} // namespace caucus::node
