// Tests apps/caucusd/resources/.
#include "apps/caucusd/resources/sizing.hpp"
#include "apps/caucusd/restore/offline_sizing.hpp"
#include "model/limits/push.hpp"
#include "support/memory_guard.hpp"
#include "support/resources.hpp"
#include "tests/fixtures/temp_dir.hpp"

#include <doctest/doctest.h>

#include <array>
#include <cstdint>
#include <filesystem>
#include <fstream>
#include <map>
#include <string>
#include <vector>

namespace resources_test {

using namespace caucus;
using namespace caucus::node;

constexpr std::uint64_t mib = 1024 * 1024;
constexpr resources large_host{32, 65536 * mib};
constexpr auto version_2 = "30 24 0:26 / /cg rw shared:4 - cgroup2 cgroup2 rw";

void write_files(const test::temp_dir& root,
                 const std::map<std::string, std::string>& files) {
  for (const auto& [name, text] : files) {
    std::filesystem::create_directories((root.path() / name).parent_path());
    std::ofstream{root.path() / name} << text << '\n';
  }
}

resources allowed_by(const std::map<std::string, std::string>& files) {
  const test::temp_dir root;
  write_files(root, files);
  return apply_cgroup_limits(large_host, root.path());
}

TEST_CASE("the lowest limit of a cgroup and its parents counts") {
  CHECK(allowed_by({{"proc/self/mountinfo", version_2},
                    {"proc/self/cgroup", "0::/pods/a:b/node"},
                    {"cg/pods/cpu.max", "150000 100000"},
                    {"cg/pods/memory.max", "9000"},
                    {"cg/pods/a:b/memory.high", "5000"},
                    {"cg/pods/a:b/node/cpu.max", "400000 100000"},
                    {"cg/pods/a:b/node/memory.max", "max"},
                    {"cg/pods/other/memory.max", "1"}})
        == resources{2, 5000});
}

TEST_CASE("a list that does not fit in the container's memory is an error") {
  const test::temp_dir dir;
  const auto root = dir.path().string();
  CHECK_NOTHROW(require_memory(4096 * mib, root.c_str())); // no /proc
  write_files(
    dir, {{"proc/self/mountinfo", version_2},
          {"proc/self/cgroup", "0::/"},
          {"proc/meminfo", "MemAvailable:  900000 kB\nSwapFree:  1024 kB"},
          {"cg/memory.max", std::to_string(256 * mib)},
          {"cg/memory.swap.max", "0"},
          {"cg/memory.stat", "file 9999\nanon " + std::to_string(232 * mib)}});
  CHECK_NOTHROW(require_memory(8 * mib, root.c_str()));
  CHECK_THROWS_WITH(require_memory(9 * mib, root.c_str()),
                    "not enough memory: the next step needs 25 MiB, but only "
                    "24 MiB are available. Raise the memory limit");
  const std::vector<int> full(8192);
  CHECK_THROWS_AS(check_growth(full, root.c_str()), memory_shortage);
  write_files(dir, {{"cg/memory.swap.max", "max"}});
  CHECK_NOTHROW(check_growth(full, root.c_str()));
  write_files(
    dir, {{"cg/memory.stat", "hierarchical_memory_limit 700\ntotal_rss 200"}});
  CHECK(read_available_memory(root) == mib + 500); // cgroup v1, with swap
}

TEST_CASE("a cgroup namespace has its limits at the top") {
  CHECK(allowed_by({{"proc/self/mountinfo", version_2},
                    {"proc/self/cgroup", "0::/"},
                    {"cg/cpu.max", "10000 100000"},
                    {"cg/memory.max", "7000"}})
        == resources{1, 7000});
}

TEST_CASE("cgroups of version 1 count, also if only a part is mounted") {
  CHECK(
    allowed_by(
      {{"proc/self/mountinfo",
        "1 0 0:1 /a\\134x2db /c\\040pu ro - cgroup cgroup rw,cpu,cpuacct\n"
        "2 0 0:2 /box /memory ro - cgroup cgroup rw,memory\n"
        "3 0 0:2 /other /other ro - cgroup cgroup rw,memory"},
       {"proc/self/cgroup", "4:memory:/box\n2:cpu,cpuacct:/a\\x2db/node\n0::/"},
       {"c pu/cpu.cfs_quota_us", "-1"},
       {"c pu/cpu.cfs_period_us", "100000"},
       {"c pu/node/cpu.cfs_quota_us", "150000"},
       {"c pu/node/cpu.cfs_period_us", "50000"},
       {"memory/memory.limit_in_bytes", "9223372036854771712"},
       {"memory/memory.stat", "rss 1\nhierarchical_memory_limit 8000"},
       {"other/memory.limit_in_bytes", "1"}})
    == resources{3, 8000});
}

TEST_CASE("missing and malformed files of cgroups set no limit") {
  CHECK(allowed_by({}) == large_host);
  CHECK(allowed_by({{"proc/self/mountinfo", version_2},
                    {"proc/self/cgroup", "nonsense\n0::/"},
                    {"cg/cpu.max", "5 0"},
                    {"cg/memory.max", ""}})
        == large_host);
}

/// I/O, worker, reader and account threads, block cache, and cache percentage.
using basics = std::array<std::size_t, 6>;

basics basics_of(const resources& allowed, const sizing& given = {}) {
  const auto got = choose_sizing(given, allowed);
  return {got.io_threads,      got.worker_threads,  got.reader_threads,
          got.account_threads, got.block_cache_mib, got.cache_percent};
}

TEST_CASE("thread counts scale with the cores, password hashing and caches "
          "with the memory") {
  CHECK(basics_of(large_host) == basics{16, 16, 16, 16, 4032, 800});
  CHECK(basics_of({32, 1024 * mib}) == basics{16, 16, 16, 2, 32, 50});
  CHECK(basics_of({32, 2048 * mib}) == basics{16, 16, 16, 4, 64, 100});
  CHECK(basics_of({3, 4096 * mib}) == basics{1, 2, 2, 1, 192, 100});
  CHECK(basics_of({1, 64 * mib}) == basics{1, 1, 2, 1, 6, 10});
}

TEST_CASE("background work scales with the scarcest resource") {
  // Flushes and compactions, pushers, and MiB/s for snapshots.
  using work = std::array<std::size_t, 3>;
  const auto work_of = [](const resources& allowed) {
    const auto got = choose_sizing({}, allowed);
    return work{got.background_jobs, got.pusher_threads,
                got.snapshot_bytes_per_second / mib};
  };
  CHECK(work_of({1, 64 * mib, 256}) == work{2, 1, 32});
  CHECK(work_of({2, 65536 * mib, 500'000}) == work{2, 1, 32});
  CHECK(work_of({32, 65536 * mib, 500'000}) == work{16, 16, 512});
  CHECK(work_of({256, 65536 * mib, 500'000}) == work{16, 16, 512});
  CHECK(work_of({32, 2048 * mib, 500'000}) == work{4, 4, 128});
  CHECK(work_of({32, 65536 * mib, 1024}) == work{16, 1, 512});
}

TEST_CASE("a large node reserves two sockets for each push request") {
  for (std::size_t files = 1024; files < 2'000'000; files += files / 3) {
    const auto got = choose_sizing({}, {32, 65536 * mib, files});
    CHECK(got.files.connections + got.files.store + got.files.search
            + 2 * got.push_requests * got.pusher_threads
          <= files);
    if (files > 300'000)
      CHECK(got.push_requests == caucus::limits::push_requests_max);
  }
}

TEST_CASE("explicitly configured sizes override the detected limits") {
  const sizing given{3, 4, 5, 6, 700};
  CHECK(basics_of({1, 512 * mib}, given) == basics{3, 4, 5, 6, 700, 25});
  CHECK(basics_of(large_host, given) == basics{3, 4, 5, 6, 700, 800});
}

TEST_CASE("a node has one applier per four cores") {
  CHECK(choose_sizing({}, {1, 64 * mib}).applier_threads == 1);
  CHECK(choose_sizing({}, large_host).applier_threads == 8);
  CHECK(choose_sizing({}, {256, 65536 * mib}).applier_threads == 16);
  CHECK(choose_sizing({.applier_threads = 1}, large_host).applier_threads == 1);
}

TEST_CASE("a restore sizes its databases for the memory limit") {
  using caucus::node::fit_to_memory;
  CHECK(fit_to_memory({}, {2, 256 << 20, 1024}).cache_percent == 10);
  CHECK(fit_to_memory({}, {64, 1ULL << 38, 1024}).cache_percent == 100);
}

} // namespace resources_test
