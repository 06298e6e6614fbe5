// The cluster versions that this binary supports, and the compatibility check.
#include "model/version.hpp"

#include "model/limits.hpp"

namespace caucus {

// This is a weak symbol, so that tests/process/older/older_program.cpp can
// replace it to simulate an older binary.
[[gnu::weak]] program_format this_program() noexcept {
  return {oldest_served_version, newest_version, limits::shard_count};
}

std::string describe_versions(const program_format& program) {
  const auto highest = std::to_string(program.highest);
  return program.lowest == program.highest
           ? "version " + highest
           : "versions " + std::to_string(program.lowest) + " to " + highest;
}

expected<void> check_compatibility(const program_format& program,
                                   const cluster_format& cluster) {
  if (cluster.shards != 0 && program.shards != cluster.shards)
    return unexpected{"has " + std::to_string(program.shards)
                      + " shards, but the cluster has "
                      + std::to_string(cluster.shards)};
  if (cluster.version > program.highest)
    return unexpected{"supports " + describe_versions(program)
                      + ", but the cluster is at version "
                      + std::to_string(cluster.version)
                      + ": run a newer Caucus"};
  return {};
}

} // namespace caucus
