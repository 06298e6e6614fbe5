// Finds out how many cores, files and bytes of memory this process may use.
#pragma once

#include <cstddef>
#include <cstdint>
#include <filesystem>

namespace caucus {

struct resources {
  /// At least 1. Fractional CPU quotas are rounded up.
  std::size_t cores = 1;
  std::uint64_t memory_bytes = 0;
  std::size_t files = 0; // the open file limit

  bool operator==(const resources&) const = default;
};

/// Caps `machine` at the limits of this process's cgroups (v1 or v2) and their
/// ancestors. Reads /proc and the cgroup mounts under `root`. Ignores missing
/// or unparsable files.
[[nodiscard]] resources apply_cgroup_limits(resources machine,
                                            const std::filesystem::path& root);

/// Detects the available cores and memory, respecting CPU affinity and cgroups.
/// `files` is the open file limit.
[[nodiscard]] resources read_resources(std::size_t files);

/// How many more bytes fit in the machine and in this process's cgroups. Swap
/// and the page cache count as available. Ignores missing files under `root`.
[[nodiscard]] std::uint64_t
read_available_memory(const std::filesystem::path& root);

} // namespace caucus
