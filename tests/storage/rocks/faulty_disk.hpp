// An in-memory disk that records the reads of SST files, and fails chosen ones.
#pragma once

#include <rocksdb/env.h>
#include <rocksdb/file_system.h>

#include <atomic>
#include <cstring>
#include <memory>
#include <mutex>
#include <optional>
#include <set>
#include <string>
#include <utility>

namespace caucus::test {

struct file_read {
  std::string file;
  std::uint64_t offset = 0;

  auto operator<=>(const file_read&) const = default;
};

enum class read_fault { one_error, flipped_bit };

/// Thread safe.
class faulty_files final : public rocksdb::FileSystemWrapper {
public:
  using FileSystemWrapper::FileSystemWrapper;

  const char* Name() const override { return "faulty"; }

  /// Returns the reads since the last call.
  std::set<file_read> take_reads() {
    const std::lock_guard lock{mutex_};
    return std::exchange(reads_, {});
  }

  void inject(const file_read& where, read_fault how) {
    const std::lock_guard lock{mutex_};
    fault_ = {where, how};
    is_hit_ = false;
  }

  /// Ends the fault, and returns whether a read has met it.
  bool heal() {
    const std::lock_guard lock{mutex_};
    fault_.reset();
    return is_hit_;
  }

  /// While set, no new MANIFEST can be written.
  std::atomic<bool> is_full = false;

  rocksdb::IOStatus
  NewRandomAccessFile(const std::string& name,
                      const rocksdb::FileOptions& options,
                      std::unique_ptr<rocksdb::FSRandomAccessFile>* result,
                      rocksdb::IODebugContext* debug) override {
    auto status = target()->NewRandomAccessFile(name, options, result, debug);
    if (status.ok())
      *result = std::make_unique<reader>(std::move(*result), *this, name);
    return status;
  }

  rocksdb::IOStatus
  NewWritableFile(const std::string& name, const rocksdb::FileOptions& options,
                  std::unique_ptr<rocksdb::FSWritableFile>* result,
                  rocksdb::IODebugContext* debug) override {
    auto status = target()->NewWritableFile(name, options, result, debug);
    if (status.ok() && is_full && name.find("MANIFEST") != name.npos)
      *result = std::make_unique<full_file>(std::move(*result));
    return status;
  }

private:
  struct reader final : rocksdb::FSRandomAccessFileOwnerWrapper {
    reader(std::unique_ptr<FSRandomAccessFile> below, faulty_files& disk,
           std::string name)
      : FSRandomAccessFileOwnerWrapper(std::move(below)), disk(disk),
        name(std::move(name)) {}

    rocksdb::IOStatus Read(std::uint64_t offset, std::size_t size,
                           const rocksdb::IOOptions& options,
                           rocksdb::Slice* result, char* scratch,
                           rocksdb::IODebugContext* debug) const override {
      const auto fault = disk.note_read({name, offset});
      if (fault == read_fault::one_error)
        return rocksdb::IOStatus::IOError(name, std::strerror(EIO));
      auto status
        = target()->Read(offset, size, options, result, scratch, debug);
      if (fault && !result->empty())
        scratch[0] ^= 1;
      return status;
    }

    faulty_files& disk;
    std::string name;
  };

  struct full_file final : rocksdb::FSWritableFileOwnerWrapper {
    using FSWritableFileOwnerWrapper::Append;
    using FSWritableFileOwnerWrapper::FSWritableFileOwnerWrapper;

    rocksdb::IOStatus Append(const rocksdb::Slice&, const rocksdb::IOOptions&,
                             rocksdb::IODebugContext*) override {
      return rocksdb::IOStatus::IOError(std::strerror(ENOSPC));
    }
  };

  std::optional<read_fault> note_read(const file_read& read) {
    const std::lock_guard lock{mutex_};
    reads_.insert(read);
    if (!fault_ || fault_->first != read)
      return std::nullopt;
    const bool was_hit = std::exchange(is_hit_, true);
    if (was_hit && fault_->second == read_fault::one_error)
      return std::nullopt;
    return fault_->second;
  }

  std::mutex mutex_;
  std::set<file_read> reads_;
  std::optional<std::pair<file_read, read_fault>> fault_;
  bool is_hit_ = false;
};

struct faulty_disk {
  std::unique_ptr<rocksdb::Env> memory{
    rocksdb::NewMemEnv(rocksdb::Env::Default())};
  std::shared_ptr<faulty_files> files
    = std::make_shared<faulty_files>(memory->GetFileSystem());
  std::unique_ptr<rocksdb::Env> env = rocksdb::NewCompositeEnv(files);
};

} // namespace caucus::test
