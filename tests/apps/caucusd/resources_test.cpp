// Tests apps/caucusd/resources/.
#include "apps/caucusd/resources/resources.hpp"
#include "apps/caucusd/resources/sizing.hpp"
#include "tests/fixtures/temp_dir.hpp"

#include <doctest/doctest.h>

#include <cstdint>
#include <filesystem>
#include <fstream>
#include <map>
#include <string>

namespace resources_test {

using namespace caucus;
using namespace caucus::node;

constexpr std::uint64_t mib = 1024 * 1024;
constexpr resources large_host{32, 65536 * mib};
constexpr auto version_2 = "30 24 0:26 / /cg rw shared:4 - cgroup2 cgroup2 rw";

resources allowed_by(const std::map<std::string, std::string>& files) {
  const test::temp_dir root;
  for (const auto& [name, text] : files) {
    std::filesystem::create_directories((root.path() / name).parent_path());
    std::ofstream{root.path() / name} << text << '\n';
  }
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

TEST_CASE("thread counts scale with the cores, password hashing and caches "
          "with the memory") {
  CHECK(choose_sizing({}, large_host) == sizing{16, 16, 2, 16, 64, 100});
  CHECK(choose_sizing({}, {32, 1024 * mib}) == sizing{16, 16, 2, 2, 32, 50});
  CHECK(choose_sizing({}, {3, 4096 * mib}) == sizing{1, 2, 2, 1, 64, 100});
  CHECK(choose_sizing({}, {1, 64 * mib}) == sizing{1, 1, 2, 1, 6, 10});
}

TEST_CASE("explicitly configured sizes override the detected limits") {
  CHECK(choose_sizing({3, 4, 5, 6, 700}, {1, 512 * mib})
        == sizing{3, 4, 5, 6, 700, 25});
}

} // namespace resources_test
