// Prevents two nodes from using the same data directory, even in one process.
#pragma once

#include "support/file.hpp"

#include <filesystem>
#include <string>

namespace caucus::storage {

/// Holds an flock(2) on `caucus.lock` in the data directory. The OS releases it
/// when the process exits or crashes. Unlike RocksDB's own lock, it reports why
/// locking failed, and proves that the directory is writable.
class folder_lock {
public:
  enum class outcome { taken, held_by_another, unwritable };

  /// Takes the lock, creating the directory if necessary. On failure, `text`
  /// holds the reason, without the directory's name. Call this only once.
  outcome take(const std::filesystem::path& dir, std::string& text);

  /// Whether `dir` has ever been opened for writing. False for a backup.
  [[nodiscard]] static bool was_taken(const std::filesystem::path& dir);

private:
  fd file_;
};

} // namespace caucus::storage
