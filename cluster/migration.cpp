// The steps between old cluster versions. No step rewrites rows: replicas stop
// at different log indexes, so only Raft commands change them all alike.
#include "cluster/migration.hpp"

namespace caucus::cluster {

std::vector<command> plan_migration(const cluster_map& map,
                                    const program_format& program,
                                    unix_ms now) {
  const auto version = map.format.version;
  std::vector<command> steps;
  if (version == 0 || version >= program.lowest)
    return steps;
  if (version < version_1_2)
    steps.emplace_back(
      set_setting{std::string{setting_device_leases}, std::to_string(now)});
  steps.emplace_back(
    raise_version{{program.lowest, program.shards}, map.version});
  return steps;
}

std::string describe_skipped_release(const program_format& program,
                                     const cluster_format& cluster) {
  return "supports " + describe_versions(program)
         + ", but the cluster is at version " + std::to_string(cluster.version)
         + ": stop all nodes, and start them all with the new release";
}

} // namespace caucus::cluster
