// The cluster versions that this binary supports, and the compatibility check.
#include "model/version.hpp"

#include "model/limits.hpp"

namespace caucus {

// This is a weak symbol, so that tests/process/older/older_program.cpp can
// replace it to simulate an older binary.
[[gnu::weak]] program_format this_program() noexcept {
  return {first_version, newest_version, limits::shard_count};
}

std::string describe_versions(const program_format& program) {
  const auto highest = std::to_string(program.highest);
  return program.lowest == program.highest
           ? "version " + highest
           : "versions " + std::to_string(program.lowest) + " to " + highest;
}

std::string find_incompatibility(const program_format& program,
                                 const cluster_format& cluster) {
  if (cluster.shards != 0 && program.shards != cluster.shards)
    return "has " + std::to_string(program.shards)
           + " shards, but the cluster has " + std::to_string(cluster.shards);
  const bool is_old = program.highest < cluster.version;
  if (cluster.version == 0 || (!is_old && program.lowest <= cluster.version))
    return {};
  return "supports " + describe_versions(program)
         + ", but the cluster is at version " + std::to_string(cluster.version)
         + (is_old ? ": run a newer Caucus"
                   : ": upgrade the cluster with an earlier Caucus first");
}

} // namespace caucus
