// Remembers that the database is corrupt, whoever has noticed it.
#pragma once

#include "storage/rocks/log_store.hpp"

#include <cstdint>
#include <filesystem>
#include <functional>
#include <mutex>
#include <string>

namespace caucus::storage {

/// Stores the first error in `caucus.corrupt`, a text file next to RocksDB's
/// files. It needs no working database, and a repair or a replacement of the
/// database discards it. Thread safe.
class corruption_record {
public:
  static constexpr const char* file_name = "caucus.corrupt";

  /// Receives the new `cause`. Runs under a lock, on the thread that found the
  /// error.
  using listener = std::function<void(const std::string&)>;

  /// Loads the record from the RocksDB directory `dir`. Without this call, or
  /// unless `is_writable`, changes are kept only in memory.
  void open(const std::filesystem::path& dir, bool is_writable);

  /// Also calls `on_change` immediately if the database is corrupt.
  void listen(listener on_change);

  /// Records `status` if it reports corruption, and syncs the record to disk.
  /// Returns `status`.
  io_status check(io_status status);

  /// The first error. Empty if no corruption is known.
  [[nodiscard]] std::string cause() const;

  /// The number of errors that `check` has recorded since startup.
  [[nodiscard]] std::uint64_t errors() const;

  /// Deletes the record if `errors` still returns `errors_before`. Call this
  /// after verifying the whole database.
  void clear(std::uint64_t errors_before);

private:
  mutable std::mutex mutex_;
  std::filesystem::path file_; // empty: write nothing
  std::string cause_;
  bool is_saved_ = false;
  std::uint64_t errors_ = 0;
  listener on_change_ = [](const std::string&) {};
};

} // namespace caucus::storage
