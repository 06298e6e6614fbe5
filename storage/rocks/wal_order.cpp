// Wraps RocksDB's file system, because no event listener is notified of a new
// WAL early enough.
#include "storage/rocks/wal_order.hpp"

#include <rocksdb/env.h>
#include <rocksdb/file_system.h>

namespace caucus::storage {

namespace {

struct shared_wal final : rocksdb::FSWritableFileWrapper {
  explicit shared_wal(const std::shared_ptr<rocksdb::FSWritableFile>& below)
    : FSWritableFileWrapper(below.get()), file(below) {}

  std::shared_ptr<rocksdb::FSWritableFile> file;
};

class wal_ordering_files final : public rocksdb::FileSystemWrapper {
public:
  explicit wal_ordering_files(rocksdb::Env* below)
    : FileSystemWrapper(below->GetFileSystem()) {}

  const char* Name() const override { return "caucus.wal_order"; }

  rocksdb::IOStatus
  NewWritableFile(const std::string& name, const rocksdb::FileOptions& options,
                  std::unique_ptr<rocksdb::FSWritableFile>* result,
                  rocksdb::IODebugContext* debug) override {
    if (!name.ends_with(".log"))
      return target()->NewWritableFile(name, options, result, debug);
    const auto older = current_.lock();
    auto status = older ? older->Sync({}, debug) : rocksdb::IOStatus::OK();
    if (status.ok())
      status = target()->NewWritableFile(name, options, result, debug);
    if (status.ok()) {
      auto wal = std::make_unique<shared_wal>(std::move(*result));
      current_ = wal->file;
      *result = std::move(wal);
    }
    return status;
  }

private:
  /// Needs no lock: RocksDB creates one WAL at a time, with all writes paused.
  std::weak_ptr<rocksdb::FSWritableFile> current_;
};

struct wal_ordering_env final : rocksdb::EnvWrapper {
  explicit wal_ordering_env(rocksdb::Env* below) : EnvWrapper(below) {
    file_system_ = std::make_shared<wal_ordering_files>(below);
    system_clock_ = below->GetSystemClock();
  }

  const char* Name() const override { return "caucus.wal_order"; }
};

} // namespace

std::unique_ptr<rocksdb::Env> with_wal_order(rocksdb::Env* below) {
  return std::make_unique<wal_ordering_env>(below);
}

} // namespace caucus::storage
