// Detects that a disk has lost data which it had reported as synced.
#pragma once

#include "support/file.hpp"

#include <atomic>
#include <cstdint>
#include <filesystem>
#include <string>

namespace caucus::storage {

/// Records the last synced WAL sequence number in `caucus.synced`, next to
/// RocksDB's files. RocksDB treats corruption in the newest WAL like a torn
/// write: it stops replaying, and silently drops later synced writes. Comparing
/// with this file reveals the loss. The file itself is not synced, so after a
/// power loss its number may be too low, but never too high.
class sync_mark {
public:
  static constexpr const char* file_name = "caucus.synced";

  /// Opens or creates the file. Returns the sequence number from an earlier
  /// run, or 0. Without this call, `write` keeps the number only in memory.
  std::uint64_t open(const std::filesystem::path& dir);

  /// Records that all writes up to `sequence` are on disk. Not thread safe.
  void write(std::uint64_t sequence);

  /// The argument of the last `write`, or 0. Thread safe.
  [[nodiscard]] std::uint64_t written() const { return written_; }

private:
  std::atomic<std::uint64_t> written_{0};
  std::string row_; // a buffer that is reused between writes
  fd file_;
};

} // namespace caucus::storage
