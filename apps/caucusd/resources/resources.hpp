// Finds out how many cores and how much memory this process may use.
#pragma once

#include <cstddef>
#include <cstdint>
#include <filesystem>

namespace caucus::node {

struct resources {
  /// At least 1. Fractional CPU quotas are rounded up.
  std::size_t cores = 1;
  std::uint64_t memory_bytes = 0;

  bool operator==(const resources&) const = default;
};

/// Caps `machine` at the limits of this process's cgroups (v1 or v2) and their
/// ancestors. Reads /proc and the cgroup mounts under `root`. Ignores missing
/// or unparsable files.
[[nodiscard]] resources apply_cgroup_limits(resources machine,
                                            const std::filesystem::path& root);

/// Detects the available cores and memory, respecting CPU affinity and cgroups.
[[nodiscard]] resources read_resources();

} // namespace caucus::node
