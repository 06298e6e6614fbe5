// Measures the CPU time and memory of processes.
#pragma once

#include <cstddef>
#include <vector>

namespace caucus::cli {

struct process_usage {
  double cpu_seconds = 0; // user and system time of all threads
  std::size_t rss_bytes = 0;
};

/// Sums the usage of `pids`. Throws std::runtime_error if a process does not
/// exist or cannot be inspected.
[[nodiscard]] process_usage usage_of(const std::vector<int>& pids);

[[nodiscard]] process_usage own_usage();

} // namespace caucus::cli
