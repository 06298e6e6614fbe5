// The cluster version: which commands, fields and limits the nodes of a cluster
// may use (docs/internals/decisions/0045-a-cluster-version.md).
#pragma once

#include "support/version_marks.hpp"

#include <cstdint>
#include <string>

namespace caucus {

/// The highest version in these sources.
inline constexpr version_number newest_version = 4;

/// The version that release 1.1 adds. Below it, a cluster stores and issues
/// only what 1.0.0 understands.
inline constexpr version_number version_1_1 = 4;

/// The version of release 1.0.0. Every comparison with this constant exists
/// only for data written by 1.0.0-rc.1: see docs/internals/rc1_data.md.
inline constexpr version_number version_1_0 = 3;

/// What a node's program can do.
struct program_format {
  version_number lowest = 0;
  version_number highest = 0;
  std::uint16_t shards = 0;

  bool operator==(const program_format&) const = default;
};

/// What a cluster uses. 0: not known, because the cluster is only beginning.
struct cluster_format {
  version_number version = 0;
  std::uint16_t shards = 0;

  bool operator==(const cluster_format&) const = default;
};

/// Ask this instead of `newest_version`: tests link a program that pretends to
/// be older.
[[nodiscard]] program_format this_program() noexcept;

/// For people: `version 2`, or `versions 2 to 3`.
[[nodiscard]] std::string describe_versions(const program_format& program);

/// Why the program cannot work in the cluster, as a sentence without its
/// subject: "has 32 shards, but the cluster has 64". Empty: it can.
[[nodiscard]] std::string find_incompatibility(const program_format& program,
                                               const cluster_format& cluster);

} // namespace caucus
