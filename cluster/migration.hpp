// Brings the data of any earlier release to a cluster version that this release
// serves (docs/internals/old_data.md).
#pragma once

#include "model/log/command.hpp"
#include "model/version.hpp"

#include <string>
#include <vector>

namespace caucus::cluster {

/// The commands that the control group's leader commits, in this order, before
/// any other. Empty unless the cluster is below `program.lowest`. The last one
/// raises the version, so a migration that was interrupted starts again.
[[nodiscard]] std::vector<command> plan_migration(const cluster_map& map,
                                                  const program_format& program,
                                                  unix_ms now);

/// Explains why `program` cannot join a cluster below its lowest version while
/// that cluster runs another release.
[[nodiscard]] std::string
describe_skipped_release(const program_format& program,
                         const cluster_format& cluster);

} // namespace caucus::cluster
