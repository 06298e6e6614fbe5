// Prevents two nodes from using the same data folder, even within one process.
#pragma once

#include "support/file.hpp"

#include <filesystem>
#include <string>

namespace caucus::storage {

/// Holds an flock(2) on `caucus.lock` in the folder. The system releases it
/// when the process ends, even after a crash. RocksDB's own lock does not say
/// why it failed. This one does, and it proves that the folder is writable.
class folder_lock {
public:
  enum class outcome { taken, held_by_another, unwritable };

  /// Creates the folder if it is missing. On failure `text` gives the reason,
  /// without the folder's name. Call it once.
  outcome take(const std::filesystem::path& dir, std::string& text);

  /// Whether a program has ever opened `dir` to write. False for a backup.
  [[nodiscard]] static bool was_taken(const std::filesystem::path& dir);

private:
  fd file_;
};

} // namespace caucus::storage
