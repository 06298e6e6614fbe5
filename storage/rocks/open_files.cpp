// Wraps RocksDB's file system.
#include "storage/rocks/open_files.hpp"

#include <rocksdb/env.h>
#include <rocksdb/file_system.h>

#include <atomic>
#include <mutex>

namespace caucus::storage {

namespace {

using written_bytes = std::shared_ptr<std::atomic<std::uint64_t>>;

std::string strip_directory(const std::string& path) {
  return path.substr(path.rfind('/') + 1);
}

class counted_wal final : public rocksdb::FSWritableFileOwnerWrapper {
public:
  counted_wal(std::unique_ptr<rocksdb::FSWritableFile> below,
              written_bytes size)
    : FSWritableFileOwnerWrapper(std::move(below)), size_(std::move(size)) {}

  rocksdb::IOStatus Append(const rocksdb::Slice& data,
                           const rocksdb::IOOptions& options,
                           rocksdb::IODebugContext* debug) override {
    auto status = target()->Append(data, options, debug);
    if (status.ok())
      *size_ += data.size();
    return status;
  }

  rocksdb::IOStatus Append(const rocksdb::Slice& data,
                           const rocksdb::IOOptions& options,
                           const rocksdb::DataVerificationInfo&,
                           rocksdb::IODebugContext* debug) override {
    return Append(data, options, debug);
  }

private:
  written_bytes size_;
};

class shared_sst final : public rocksdb::FSRandomAccessFileWrapper {
public:
  explicit shared_sst(std::shared_ptr<rocksdb::FSRandomAccessFile> below)
    : FSRandomAccessFileWrapper(below.get()), file_(std::move(below)) {}

private:
  std::shared_ptr<rocksdb::FSRandomAccessFile> file_;
};

class file_tracking_env final : public rocksdb::EnvWrapper {
public:
  file_tracking_env(rocksdb::Env* below,
                    std::shared_ptr<rocksdb::FileSystem> files)
    : EnvWrapper(below) {
    file_system_ = std::move(files);
    system_clock_ = below->GetSystemClock();
  }

  [[nodiscard]] const char* Name() const override {
    return "caucus.open_files";
  }

  /// RocksDB deletes files through both interfaces.
  rocksdb::Status DeleteFile(const std::string& path) override {
    return file_system_->DeleteFile(path, {}, nullptr);
  }
};

} // namespace

class open_files::tracker final : public rocksdb::FileSystemWrapper {
public:
  using FileSystemWrapper::FileSystemWrapper;

  [[nodiscard]] const char* Name() const override {
    return "caucus.open_files";
  }

  rocksdb::IOStatus
  NewWritableFile(const std::string& path, const rocksdb::FileOptions& options,
                  std::unique_ptr<rocksdb::FSWritableFile>* result,
                  rocksdb::IODebugContext* debug) override {
    auto status = target()->NewWritableFile(path, options, result, debug);
    if (!status.ok() || !path.ends_with(".log"))
      return status;
    auto size = std::make_shared<std::atomic<std::uint64_t>>(0);
    *result = std::make_unique<counted_wal>(std::move(*result), size);
    const std::lock_guard lock{mutex_};
    logs_[strip_directory(path)] = std::move(size);
    return status;
  }

  rocksdb::IOStatus
  NewRandomAccessFile(const std::string& path,
                      const rocksdb::FileOptions& options,
                      std::unique_ptr<rocksdb::FSRandomAccessFile>* result,
                      rocksdb::IODebugContext* debug) override {
    auto status = target()->NewRandomAccessFile(path, options, result, debug);
    if (!status.ok() || !path.ends_with(".sst"))
      return status;
    const std::shared_ptr<rocksdb::FSRandomAccessFile> file
      = std::move(*result);
    *result = std::make_unique<shared_sst>(file);
    const std::lock_guard lock{mutex_};
    auto& handles = tables_[strip_directory(path)];
    std::erase_if(handles, [](const auto& one) { return one.expired(); });
    handles.emplace_back(file);
    return status;
  }

  rocksdb::IOStatus DeleteFile(const std::string& path,
                               const rocksdb::IOOptions& options,
                               rocksdb::IODebugContext* debug) override {
    {
      const std::lock_guard lock{mutex_};
      logs_.erase(strip_directory(path));
      tables_.erase(strip_directory(path));
    }
    return target()->DeleteFile(path, options, debug);
  }

private:
  friend class open_files;

  std::mutex mutex_;
  std::map<std::string, written_bytes> logs_;
  /// A scrub or a purge opens a file a second time.
  std::map<std::string, std::vector<std::weak_ptr<rocksdb::FSRandomAccessFile>>>
    tables_;
};

open_files::open_files(rocksdb::Env* below)
  : tracker_(std::make_shared<tracker>(below->GetFileSystem())),
    env_(std::make_unique<file_tracking_env>(below, tracker_)) {}

open_files::~open_files() = default;

std::map<std::string, std::uint64_t> open_files::list_logs() const {
  const std::lock_guard lock{tracker_->mutex_};
  std::map<std::string, std::uint64_t> sizes;
  for (const auto& [name, size] : tracker_->logs_)
    sizes.emplace(name, size->load());
  return sizes;
}

std::shared_ptr<rocksdb::FSRandomAccessFile>
open_files::find_table(const std::string& name) const {
  const std::lock_guard lock{tracker_->mutex_};
  if (const auto found = tracker_->tables_.find(name);
      found != tracker_->tables_.end())
    for (const auto& handle : found->second)
      if (auto file = handle.lock())
        return file;
  return nullptr;
}

} // namespace caucus::storage
