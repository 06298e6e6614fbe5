// Finds out how many cores and how much memory this process may use.
#pragma once

#include <cstddef>
#include <cstdint>
#include <filesystem>

namespace caucus::node {

struct resources {
  /// At least 1. A part of a core counts as a whole one.
  std::size_t cores = 1;
  std::uint64_t memory_bytes = 0;

  bool operator==(const resources&) const = default;
};

/// Lowers `machine` to the limits of this process's cgroups and their parents,
/// in version 1 or 2. Reads /proc and the mounted cgroups below `root`. A file
/// that is missing or cannot be understood sets no limit.
[[nodiscard]] resources apply_cgroup_limits(resources machine,
                                            const std::filesystem::path& root);

/// The cores of the CPU affinity and the machine's memory, within the limits of
/// the cgroups.
[[nodiscard]] resources read_resources();

} // namespace caucus::node
