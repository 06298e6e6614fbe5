// Builds a new cluster's data directory from data of schema 4 or 6
// (docs/guides/convert.md).
#pragma once

#include <filesystem>
#include <functional>
#include <string>
#include <vector>

namespace caucus::node {

struct conversion {
  /// The data directories of stopped nodes, or backups that hold one node-N
  /// directory per node.
  std::vector<std::filesystem::path> from{};
  std::filesystem::path to{};
  bool allows_missing_nodes = false; // accept shards without a quorum
  bool keeps_groups_open = false;    // see `storage::close_open_groups`
  /// Called with one line of text for each step.
  std::function<void(const std::string&)> progress{};
};

/// Creates the data directory `to` for a single-node cluster with a new cluster
/// id. Returns several lines that count what was converted, and what was not.
/// Blocks, and never modifies the sources.
///
/// Writes to `to`.converting, which is renamed on success, and deleted on
/// failure or by the next attempt. Throws std::runtime_error if `to` exists, a
/// node is running, a source is corrupt, or a shard is missing.
[[nodiscard]] std::string convert(const conversion& request);

} // namespace caucus::node
