// The cluster version: which commands, fields and limits the nodes of a cluster
// may use (docs/internals/decisions/0045-versions-and-formats.md).
#pragma once

#include "support/expected.hpp"
#include "support/version_marks.hpp"

#include <cstdint>
#include <string>

namespace caucus {

/// The highest cluster version that this source tree supports.
inline constexpr version_number newest_version = 6;

/// A release runs at its own cluster version or the previous one. It opens data
/// from `first_version` onwards, and raises an older cluster to this version.
inline constexpr version_number oldest_served_version = newest_version - 1;

/// The cluster version of release 1.3. Until a cluster is upgraded to it, the
/// nodes store and issue only what 1.2 understands.
inline constexpr version_number version_1_3 = 6;

/// The cluster versions of releases 1.0 to 1.2. A running node never acts
/// below them, so only code that replays old Raft log entries may use them: see
/// docs/internals/old_data.md.
inline constexpr version_number version_1_0 = 3;
inline constexpr version_number version_1_1 = 4;
inline constexpr version_number version_1_2 = 5;

/// The range of cluster versions, and the shard count, that a binary supports.
struct program_format {
  version_number lowest = 0;
  version_number highest = 0;
  std::uint16_t shards = 0;

  bool operator==(const program_format&) const = default;
};

/// A cluster's version and shard count. Both are 0 during bootstrap.
struct cluster_format {
  version_number version = 0;
  std::uint16_t shards = 0;

  bool operator==(const cluster_format&) const = default;
};

/// The cluster versions that this binary supports. Use this instead of
/// `newest_version`, because tests override it to simulate an older binary.
[[nodiscard]] program_format this_program() noexcept;

/// Formats the version range: `version 4`, or `versions 4 to 5`.
[[nodiscard]] std::string describe_versions(const program_format& program);

/// Fails if a binary cannot open the cluster's data, which is then too new. The
/// error is a phrase such as "has 32 shards, but the cluster has 64".
expected<void> check_compatibility(const program_format& program,
                                   const cluster_format& cluster);

} // namespace caucus
