// Detects that a disk has lost data which it had reported as synced.
#pragma once

#include "support/file.hpp"

#include <atomic>
#include <cstdint>
#include <filesystem>
#include <string>

namespace caucus::storage {

/// Stores in `caucus.synced`, beside RocksDB's files, up to which change
/// RocksDB's log was synced. RocksDB stops its replay at damage in the newest
/// log, as after a power cut, and silently ignores synced changes after that.
/// The mark reveals the loss. The mark itself is not synced: after a power cut
/// it may be too low, never too high.
class sync_mark {
public:
  static constexpr const char* file_name = "caucus.synced";

  /// Creates the file if it is missing. Returns the number that an earlier run
  /// wrote, or 0 if there is none. Without this call `write` uses no file.
  std::uint64_t open(const std::filesystem::path& dir);

  /// Records that all changes up to `sequence` are on disk. For one thread.
  void write(std::uint64_t sequence);

  /// The argument of the last `write`, or 0. Thread safe.
  [[nodiscard]] std::uint64_t written() const { return written_; }

private:
  std::atomic<std::uint64_t> written_{0};
  std::string row_; // a member, to reuse its memory
  fd file_;
};

} // namespace caucus::storage
