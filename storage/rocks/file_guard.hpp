// Saves the data of database files that another program deletes, renames or
// truncates while the node runs, such as a cleaner of `*.log` files.
#pragma once

#include "storage/rocks/directory_lock.hpp"
#include "storage/rocks/log_store.hpp"
#include "support/file.hpp"

#include <atomic>
#include <cstdint>
#include <filesystem>
#include <functional>
#include <map>
#include <mutex>
#include <string>
#include <thread>

namespace caucus::storage {

class open_files;

/// RocksDB keeps using a deleted file, and would notice the loss only at its
/// next start. Until then, the data is still in memory or in an open file, so
/// this class writes it again. What it cannot write, it records as corruption.
/// Thread safe.
class file_guard {
public:
  /// Receives the kind of the files that were written again.
  using listener = std::function<void(const std::string& files)>;

  /// The database must be open on a real disk, with `files.env()`. Both
  /// arguments must outlive this object.
  file_guard(const rocks_handles& handles, const open_files& files);

  /// Starts a thread that calls `check` regularly. Call it at most once.
  void watch(listener on_rewritten);

  /// Makes the directory hold the whole database again. Fails if data is lost.
  io_status check();

  /// Like `check` if a write-ahead log is affected, and otherwise cheap. Call
  /// it after a sync, before acknowledging the writes. Fails only if those
  /// cannot be saved. Does nothing before `watch`.
  io_status check_synced_writes();

private:
  /// The least size of each file, by name.
  using file_sizes = std::map<std::string, std::uint64_t>;

  [[nodiscard]] file_sizes list_needed();
  [[nodiscard]] file_sizes find_affected();
  /// Returns the error of `check`, and of saving the write-ahead logs.
  std::pair<io_status, io_status> rewrite_affected();
  [[nodiscard]] bool is_moved() const;
  io_status recreate_directory();
  io_status rewrite_table(const std::string& name);
  io_status flush_memtables();
  io_status rewrite_manifest();
  void poll(const std::stop_token& stop);

  const rocks_handles& handles_;
  const open_files& files_;
  const std::filesystem::path path_;
  std::atomic<bool> is_watching_ = false;
  std::atomic<bool> is_recreated_ = false;
  std::atomic<std::size_t> file_count_ = 0;
  std::mutex mutex_; // guards the members below
  fd directory_;
  directory_lock lock_; // replaces the deleted lock of the data directory
  bool has_lost_other_files_ = false;
  listener on_rewritten_ = [](const std::string&) {};
  std::jthread thread_; // last, so that it ends first
};

} // namespace caucus::storage
