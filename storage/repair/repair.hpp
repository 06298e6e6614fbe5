// Builds a working store from the intact parts of a damaged one.
#pragma once

#include <filesystem>
#include <string>
#include <vector>

namespace caucus::storage {

struct repair_report {
  /// Why the repair failed, for people. If it is not empty, do not use `to`.
  std::string error{};
  /// What is lost, as far as known: shards, entries of their logs,
  /// conversations and messages. Even if it is empty, something may be lost.
  std::vector<std::string> gone{};
  /// What was damaged but could be restored from a second copy.
  std::vector<std::string> mended{};
};

/// Reads the folder `from` and writes the repaired store to `to`, which must
/// not exist. The caller holds the folder_lock of `from`, which does not
/// change. Use the result only in a cluster of one: a replica that has lost
/// entries must never vote together with others. Blocks until everything has
/// been read, which can take long.
[[nodiscard]] repair_report repair(const std::filesystem::path& from,
                                   const std::filesystem::path& to);

} // namespace caucus::storage
