// Measures the CPU time and memory of processes.
#include "apps/caucus/load/process_usage.hpp"

#include <ctime>
#include <fstream>
#include <stdexcept>
#include <string>
#include <string_view>
#include <unistd.h>

namespace caucus::cli {

namespace {

/// Reads "NAME: <n> kB" from a /proc file. Returns bytes, or 0 if absent.
std::size_t bytes_in(const std::string& file, std::string_view name) {
  std::ifstream in{file};
  std::string word;
  while (in >> word && word != name) {
  }
  std::size_t kib = 0;
  in >> kib;
  return kib * 1024;
}

std::size_t rss_of(int pid) {
  const auto directory = "/proc/" + std::to_string(pid);
  // The kernel updates `status` only now and then; `smaps_rollup` is exact.
  const auto exact = bytes_in(directory + "/smaps_rollup", "Rss:");
  return exact > 0 ? exact : bytes_in(directory + "/status", "VmRSS:");
}

} // namespace

process_usage usage_of(const std::vector<int>& pids) {
  process_usage sum;
  for (const auto pid : pids) {
    // Use the process's CPU clock, because /proc/PID/stat has a resolution of
    // only 10 ms.
    clockid_t clock{};
    timespec spent{};
    const auto rss = rss_of(pid);
    if (pid <= 0 || rss == 0 || clock_getcpuclockid(pid, &clock) != 0
        || clock_gettime(clock, &spent) != 0)
      throw std::runtime_error{
        "cannot read the CPU and memory usage of process "
        + std::to_string(pid)};
    sum.cpu_seconds += static_cast<double>(spent.tv_sec)
                       + static_cast<double>(spent.tv_nsec) / 1e9;
    sum.rss_bytes += rss;
  }
  return sum;
}

process_usage own_usage() {
  return usage_of({::getpid()});
}

} // namespace caucus::cli
