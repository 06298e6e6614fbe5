// Reads the CPU affinity and the limits of cgroups. See cgroups(7) and proc(5).
#include "support/resources.hpp"

#include "support/text.hpp"

#include <algorithm>
#include <fstream>
#include <optional>
#include <sched.h>
#include <string>
#include <string_view>
#include <thread>
#include <unistd.h>
#include <vector>

namespace caucus {

namespace {

using std::filesystem::path;

std::vector<std::string> read_kernel_lines(const path& file) {
  std::vector<std::string> lines;
  std::ifstream in{file};
  for (std::string line; std::getline(in, line);)
    lines.push_back(line);
  return lines;
}

/// Returns the rest of the first line that starts with `prefix`, or an empty
/// string.
std::string read_kernel_value(const path& file, std::string_view prefix = "") {
  for (const auto& line : read_kernel_lines(file))
    if (line.starts_with(prefix))
      return line.substr(prefix.size());
  return {};
}

/// mountinfo escapes whitespace and backslashes in octal, such as `\040`.
path unescape_mount_path(std::string_view text) {
  std::string result{take_part(text, '\\')};
  while (text.size() >= 3) {
    result += parse_number<char>(text.substr(0, 3), 8).value_or('?');
    text.remove_prefix(3);
    result += take_part(text, '\\');
  }
  return result;
}

/// The directories of a cgroup and its ancestors that are visible in one mount.
/// `group` is a line of /proc/self/cgroup, and `mount` a line of mountinfo.
std::vector<path> find_cgroup_directories(std::string_view group,
                                          std::string_view mount) {
  take_part(group, ':');
  const std::string controllers{take_part(group, ':')}; // empty in cgroup v2
  const auto fields = std::string{mount} + ',';
  const auto has = [&fields](const std::string& text) {
    return fields.find(text) != std::string::npos;
  };
  if (controllers.empty() ? !has(" - cgroup2 ")
                          : !has(" - cgroup ") || !has(',' + controllers + ','))
    return {};
  for (int field = 0; field < 3; ++field)
    take_part(mount, ' ');
  // A container often mounts only its own subtree of the cgroup hierarchy.
  const auto top = unescape_mount_path(take_part(mount, ' '));
  std::vector<path> directories{unescape_mount_path(take_part(mount, ' '))};
  for (const auto& name : path{group}.lexically_relative(top)) {
    if (name == "..")
      return {};
    directories.push_back(directories.back() / name);
  }
  return directories;
}

/// Lowers `allowed` to one cgroup's limits. "No limit" is `max` or -1, which
/// `leading_number` reads as 0.
void apply_cgroup_directory(resources& allowed, const path& directory) {
  // In cgroup v1, memory.stat also covers ancestors that are not mounted.
  for (const auto& limit :
       {read_kernel_value(directory / "memory.max"),
        read_kernel_value(directory / "memory.high"),
        read_kernel_value(directory / "memory.limit_in_bytes"),
        read_kernel_value(directory / "memory.stat",
                          "hierarchical_memory_limit ")})
    if (const auto bytes = leading_number(limit); bytes > 0)
      allowed.memory_bytes = std::min(allowed.memory_bytes, bytes);
  for (const auto& limit :
       {read_kernel_value(directory / "cpu.max"),
        read_kernel_value(directory / "cpu.cfs_quota_us") + ' '
          + read_kernel_value(directory / "cpu.cfs_period_us")}) {
    std::string_view rest = limit;
    const auto quota = leading_number(take_part(rest, ' '));
    const auto period = leading_number(rest);
    if (quota > 0 && period > 0)
      allowed.cores
        = std::min<std::size_t>(allowed.cores, (quota - 1) / period + 1);
  }
}

/// Counts the cores in the CPU affinity mask, which also reflects cpusets.
std::size_t count_allowed_cores() {
  cpu_set_t cores;
  if (::sched_getaffinity(0, sizeof cores, &cores) != 0) // over 1,024 cores
    return std::max(1U, std::thread::hardware_concurrency());
  return static_cast<std::size_t>(CPU_COUNT(&cores));
}

std::vector<path> list_cgroup_directories(const path& root) {
  std::vector<path> directories;
  const auto mounts = read_kernel_lines(root / "proc/self/mountinfo");
  for (const auto& group : read_kernel_lines(root / "proc/self/cgroup"))
    for (const auto& mount : mounts)
      for (const auto& directory : find_cgroup_directories(group, mount))
        directories.push_back(root / directory.relative_path());
  return directories;
}

std::optional<std::uint64_t> read_kernel_number(const path& file,
                                                std::string_view prefix = "") {
  auto text = read_kernel_value(file, prefix);
  text.erase(0, text.find_first_not_of(' '));
  return parse_number<std::uint64_t>(text.substr(0, text.find(' ')));
}

/// Lowers `available` to the unused part of `limit`.
void cap_available(std::uint64_t& available, std::optional<std::uint64_t> limit,
                   std::uint64_t used) {
  if (limit)
    available = std::min(available, *limit - std::min(*limit, used));
}

} // namespace

resources apply_cgroup_limits(resources machine, const path& root) {
  for (const auto& directory : list_cgroup_directories(root))
    apply_cgroup_directory(machine, directory);
  return machine;
}

std::uint64_t read_available_memory(const path& root) {
  const auto info = root / "proc/meminfo";
  constexpr std::uint64_t unlimited_kib = 1ULL << 50;
  auto ram
    = read_kernel_number(info, "MemAvailable:").value_or(unlimited_kib) * 1024;
  auto swap = read_kernel_number(info, "SwapFree:").value_or(0) * 1024;
  auto both = ram + swap;
  for (const auto& directory : list_cgroup_directories(root)) {
    const auto stats = directory / "memory.stat";
    const auto used = [&stats](auto... names) {
      return (read_kernel_number(stats, names).value_or(0) + ...);
    };
    if (const auto limit = read_kernel_number(directory / "memory.max"))
      cap_available(ram, limit,
                    used("anon ", "shmem ", "sock ", "slab_unreclaimable "));
    cap_available(
      swap, read_kernel_number(directory / "memory.swap.max"),
      read_kernel_number(directory / "memory.swap.current").value_or(0));
    // cgroup v1
    const auto resident = used("total_rss ", "total_shmem ");
    cap_available(ram, read_kernel_number(stats, "hierarchical_memory_limit "),
                  resident);
    cap_available(both, read_kernel_number(stats, "hierarchical_memsw_limit "),
                  resident + used("total_swap "));
  }
  return std::min(both, ram + swap);
}

resources read_resources(std::size_t files) {
  const auto memory_bytes
    = static_cast<std::uint64_t>(::sysconf(_SC_PHYS_PAGES))
      * static_cast<std::uint64_t>(::sysconf(_SC_PAGESIZE));
  return apply_cgroup_limits({count_allowed_cores(), memory_bytes, files}, "/");
}

} // namespace caucus
