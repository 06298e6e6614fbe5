// Tracks the files that RocksDB has open, for `file_guard`.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <string>

namespace rocksdb {
class Env;
class FSRandomAccessFile;
} // namespace rocksdb

namespace caucus::storage {

/// Thread safe. Files are identified by their name without a directory.
class open_files {
public:
  /// `below` must outlive this object.
  explicit open_files(rocksdb::Env* below);
  ~open_files();

  /// The environment with which to open the database.
  [[nodiscard]] rocksdb::Env* env() const { return env_.get(); }

  /// The bytes written to each write-ahead log that RocksDB has created, and
  /// not yet deleted.
  [[nodiscard]] std::map<std::string, std::uint64_t> list_logs() const;

  /// Returns an open SST file, which stays readable after its deletion, or
  /// null.
  [[nodiscard]] std::shared_ptr<rocksdb::FSRandomAccessFile>
  find_table(const std::string& name) const;

private:
  class tracker;

  std::shared_ptr<tracker> tracker_;
  std::unique_ptr<rocksdb::Env> env_;
};

} // namespace caucus::storage
