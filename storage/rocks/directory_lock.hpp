// Prevents two nodes from using the same data directory, even in one process.
#pragma once

#include "support/expected.hpp"
#include "support/file.hpp"

#include <filesystem>
#include <string>

namespace caucus::storage {

/// Holds an flock(2) on `caucus.lock` in the data directory. The OS releases it
/// when the process exits or crashes. Unlike RocksDB's own lock, it reports why
/// locking failed, and proves that the directory is writable.
class directory_lock {
public:
  struct failure {
    /// Whether the lock has another holder. If not, the directory is
    /// unwritable.
    bool is_held = false;
    /// The holder's process id, or the OS error without the directory's name.
    std::string detail;
  };

  /// Takes the lock, creating the directory if necessary. Call this only once.
  expected<void, failure> take(const std::filesystem::path& dir);

  /// Whether `dir` has ever been opened for writing. False for a backup.
  [[nodiscard]] static bool was_taken(const std::filesystem::path& dir);

private:
  fd file_;
};

} // namespace caucus::storage
