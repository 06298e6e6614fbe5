// Flushes the memtables for a write-ahead log, starts a new MANIFEST for a
// MANIFEST or CURRENT, and copies an SST file from its open descriptor.
#include "storage/rocks/file_guard.hpp"

#include "model/limits/database_files.hpp"
#include "storage/rocks/manifest_file.hpp"
#include "storage/rocks/manifest_mark.hpp"
#include "storage/rocks/open_files.hpp"
#include "storage/rocks/rocks_handles.hpp"

#include <rocksdb/db.h>
#include <rocksdb/file_system.h>
#include <sys/prctl.h>
#include <sys/stat.h>

#include <algorithm>
#include <condition_variable>
#include <fcntl.h>

namespace caucus::storage {

namespace {

fd open_guarded(const std::filesystem::path& path) {
  return fd{::open(path.c_str(), O_RDONLY | O_CLOEXEC)};
}

/// Other errors, such as a failing disk, are left to RocksDB's own calls.
bool is_missing_or_short(const std::filesystem::path& path,
                         std::uint64_t size) {
  struct stat found {};
  return ::stat(path.c_str(), &found) == 0 ? std::cmp_less(found.st_size, size)
                                           : errno == ENOENT;
}

/// RocksDB continues a truncated file at its old offset, which leaves zeros at
/// the start. A record's header is never zero.
bool starts_with_hole(const std::filesystem::path& path) {
  std::uint64_t header = 0;
  return ::pread(open_guarded(path).raw(), &header, sizeof header, 0)
           == sizeof header
         && header == 0;
}

/// Throws std::runtime_error. RocksDB never sees a partial copy.
void copy_open_table(const rocksdb::FSRandomAccessFile& from,
                     const std::filesystem::path& to,
                     const std::filesystem::path& partial) {
  const fd file{static_cast<int>(checked(
    ::open(partial.c_str(), O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC, 0600),
    "open"))};
  std::string buffer(limits::database_file_copy_bytes, '\0');
  rocksdb::Slice piece;
  for (std::uint64_t offset = 0;; offset += piece.size()) {
    if (const auto status
        = from.Read(offset, buffer.size(), {}, &piece, buffer.data(), nullptr);
        !status.ok())
      throw std::runtime_error{status.ToString()};
    if (piece.empty())
      break;
    write_all(file, piece.ToStringView());
  }
  checked(::fsync(file.raw()), "fsync");
  std::filesystem::rename(partial, to);
  checked(::fsync(open_guarded(to.parent_path()).raw()), "fsync");
}

io_status describe_loss(const std::string& what, const std::string& why) {
  return unexpected{
    io_error{what + " while the node was running: " + why, true}};
}

} // namespace

file_guard::file_guard(const rocks_handles& handles, const open_files& files)
  : handles_(handles), files_(files), path_(handles.db->GetName()),
    directory_(open_guarded(path_)) {}

void file_guard::watch(listener on_rewritten) {
  const std::lock_guard lock{mutex_};
  on_rewritten_ = std::move(on_rewritten);
  is_watching_ = true;
  thread_ = std::jthread{std::bind_front(&file_guard::poll, this)};
}

void file_guard::poll(const std::stop_token& stop) {
  ::prctl(PR_SET_NAME, "file_guard");
  std::mutex mutex;
  std::condition_variable_any wakes;
  std::unique_lock lock{mutex};
  while (
    !wakes.wait_for(lock, stop,
                    limits::database_file_poll
                      * (1 + file_count_ / limits::database_files_per_poll),
                    [&stop] { return stop.stop_requested(); }))
    (void)check(); // the corruption record has any error
}

io_status file_guard::check() {
  return rewrite_affected().first;
}

io_status file_guard::check_synced_writes() {
  if (!is_watching_)
    return {};
  // RocksDB still syncs its descriptor of the deleted directory.
  if (is_recreated_)
    ::fsync(open_guarded(path_).raw());
  const bool is_affected
    = std::ranges::any_of(files_.list_logs(), [this](const auto& log) {
        return is_missing_or_short(path_ / log.first, log.second);
      });
  return is_affected ? rewrite_affected().second : io_status{};
}

// -- finding affected files ---------------------------------------------------

file_guard::file_sizes file_guard::list_needed() {
  std::vector<std::string> paths;
  std::uint64_t manifest_size = 0;
  handles_.db->GetLiveFiles(paths, &manifest_size, /*flush_memtable=*/false)
    .PermitUncheckedError(); // only a flush can fail
  auto needed = files_.list_logs();
  for (const auto& path : paths)
    if (!path.starts_with("/OPTIONS-"))
      needed[path.substr(1)]
        = path.starts_with("/MANIFEST-") ? manifest_size : 1;
  file_count_ = needed.size();
  return needed;
}

file_guard::file_sizes file_guard::find_affected() {
  auto files = list_needed();
  std::erase_if(files, [this](const auto& file) {
    const auto& [name, size] = file;
    return !is_missing_or_short(path_ / name, size)
           && (name.ends_with(".sst") || !starts_with_hole(path_ / name));
  });
  if (files.empty())
    return files;
  const auto needed = list_needed(); // RocksDB may have deleted them itself
  std::erase_if(files,
                [&](const auto& file) { return !needed.contains(file.first); });
  return files;
}

/// Whether `path_` now names another directory, or ours is elsewhere.
bool file_guard::is_moved() const {
  struct stat ours {};
  struct stat named {};
  if (::fstat(directory_.raw(), &ours) != 0)
    return false;
  if (::stat(path_.c_str(), &named) != 0)
    return ours.st_nlink > 0;
  return named.st_ino != ours.st_ino || named.st_dev != ours.st_dev;
}

// -- writing them again -------------------------------------------------------

std::pair<io_status, io_status> file_guard::rewrite_affected() {
  const std::lock_guard lock{mutex_};
  const auto affected = find_affected();
  io_status first_error;
  const auto note = [&](const io_status& status) {
    if (first_error && !status)
      first_error = handles_.corruption.check(status);
    return status.has_value();
  };
  // The path may belong to another database now, which must stay unchanged.
  if (!affected.empty() && is_moved()) {
    note(describe_loss(path_.string() + " was moved or replaced",
                       "stop the node, and move the directory back"));
    // A directory that was replaced by deleting it cannot be moved back.
    struct stat ours {};
    const bool is_deleted
      = ::fstat(directory_.raw(), &ours) == 0 && ours.st_nlink == 0;
    return {first_error, is_deleted ? first_error : io_status{}};
  }
  const auto has = [&affected](std::string_view part) {
    return std::ranges::any_of(affected, [part](const auto& file) {
      return file.first.find(part) != std::string::npos;
    });
  };
  if (!affected.empty() && !note(recreate_directory()))
    return {first_error, first_error};
  if (has_lost_other_files_)
    note(describe_loss("the data directory was deleted",
                       "the database was saved, but uploads in it are lost"));
  for (const auto& [name, size] : affected)
    if (name.ends_with(".sst") && note(rewrite_table(name)))
      on_rewritten_("table files");
  const auto logs = has(".log") ? flush_memtables() : io_status{};
  if (note(logs) && has(".log"))
    on_rewritten_("the write-ahead log");
  if (has("MANIFEST") || has("CURRENT")) {
    if (!note(rewrite_manifest()))
      return {first_error, first_error}; // nothing could read the log back
    on_rewritten_("MANIFEST or CURRENT");
  }
  return {first_error, logs};
}

io_status file_guard::recreate_directory() {
  const auto data = path_.parent_path();
  std::error_code error;
  if (std::filesystem::exists(path_, error))
    return {};
  if (!directory_lock::was_taken(data)) {
    has_lost_other_files_ = true;
    if (const auto locked = lock_.take(data); !locked)
      return describe_loss("the data directory was deleted",
                           locked.error().detail);
  }
  if (!std::filesystem::create_directory(path_, error))
    return describe_loss(path_.string() + " was deleted", error.message());
  ::fsync(open_guarded(data).raw());
  directory_ = open_guarded(path_);
  is_recreated_ = true;
  return {};
}

io_status file_guard::rewrite_table(const std::string& name) {
  const auto what = name + " was deleted or emptied";
  const auto file = files_.find_table(name);
  std::error_code ignored;
  if (!file || std::filesystem::exists(path_ / name, ignored))
    return describe_loss(what, "its rows are lost");
  const auto partial = path_ / "caucus.partial";
  try {
    copy_open_table(*file, path_ / name, partial);
  } catch (const std::runtime_error& why) {
    std::filesystem::remove(partial, ignored);
    return describe_loss(what, why.what());
  }
  // A compaction may have replaced it meanwhile, and no purge would find it.
  if (!files_.find_table(name))
    std::filesystem::remove(path_ / name, ignored);
  return {};
}

io_status file_guard::flush_memtables() {
  auto& db = *handles_.db;
  rocksdb::FlushOptions how;
  how.allow_write_stall = true;
  // RocksDB starts a new log only when it flushes a memtable that is not empty.
  // The column family `default` is unused.
  auto status = db.Delete({}, "");
  // After a crash in between, the tables must not be ahead of the Raft logs.
  for (auto* family :
       {db.DefaultColumnFamily(), handles_.node, handles_.raft, handles_.data})
    if (status.ok())
      status = db.Flush(how, family);
  return status.ok() ? io_status{}
                     : describe_loss("the write-ahead log was deleted",
                                     status.ToString());
}

io_status file_guard::rewrite_manifest() {
  if (const auto status = replace_manifest(*handles_.db); !status.ok())
    return describe_loss("MANIFEST or CURRENT was deleted", status.ToString());
  mark_manifest(*handles_.db);
  return {};
}

} // namespace caucus::storage
