// Measures the data directory's file system.
#pragma once

#include "storage/rocks/database.hpp"

#include <algorithm>
#include <filesystem>
#include <optional>

namespace caucus::node {

/// Sizes in bytes.
struct disk_space {
  std::uint64_t size = 0;
  std::uint64_t free = 0; // minus the database's unflushed data
};

/// Returns nothing if the file system cannot be queried. May block on the disk.
[[nodiscard]] inline std::optional<disk_space>
measure_disk(const std::filesystem::path& dir, storage::database& db) {
  std::error_code error;
  const auto space = std::filesystem::space(dir, error);
  if (error)
    return std::nullopt;
  const std::uint64_t free = space.available;
  return disk_space{space.capacity,
                    free - std::min(db.unflushed_bytes(), free)};
}

} // namespace caucus::node
