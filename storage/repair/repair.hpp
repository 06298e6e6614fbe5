// Builds a working database from the intact parts of a corrupt one.
#pragma once

#include "support/expected.hpp"

#include <filesystem>
#include <string>
#include <vector>

namespace caucus::storage {

struct repair_report {
  /// The known data losses: shards, Raft log entries, conversations and
  /// messages. An empty list does not prove that nothing was lost.
  std::vector<std::string> gone{};
  /// Corrupt data that could be rebuilt from redundant information.
  std::vector<std::string> recovered{};
};

/// Reads the data directory `from` without modifying it, and writes the
/// repaired database to `to`, which must not exist. The caller must hold the
/// directory_lock of `from`. Blocks until all data has been read. After a
/// failure, do not use the repaired copy.
///
/// Use the result only as a single node: a replica that has lost entries must
/// never vote in a cluster.
expected<repair_report> repair(const std::filesystem::path& from,
                               const std::filesystem::path& to);

} // namespace caucus::storage
