// Takes removed text out of the node's files. It only lets RocksDB flush and
// compact, so a crash or a power cut at any moment loses nothing.
#include "storage/rocks/purge_store.hpp"

#include "model/limits/jobs.hpp"
#include "storage/rocks/purge_plan.hpp"
#include "storage/rocks/rocks_handles.hpp"
#include "storage/rocks/shard_table.hpp"
#include "storage/rocks/snapshot_store.hpp"
#include "storage/rocks/state_store.hpp"

#include <rocksdb/db.h>
#include <rocksdb/env.h>
#include <rocksdb/metadata.h>
#include <rocksdb/write_batch.h>

#include <deque>
#include <limits>
#include <mutex>
#include <set>

namespace caucus::storage {

namespace {

purge_mark read_purge_mark(const rocks_handles& handles, shard_id shard) {
  std::optional<purge_mark> mark;
  // A mark that cannot be read only costs one more purge.
  if (!read_row(handles, handles.node, purge_mark_key(shard), mark).ok())
    return {.dropped = true};
  return mark.value_or(purge_mark{});
}

/// True also if the rows cannot be read.
bool has_log_rows(const rocks_handles& handles, const std::string& begin,
                  const std::string& end) {
  bool found = false;
  const auto status = visit_rows(
    handles, handles.raft, begin, end,
    [&found](std::string_view, std::string_view) { return !(found = true); });
  return found || !status.ok();
}

/// The table files of a column family, level by level, up to the last level
/// that has any.
std::vector<std::vector<key_span>>
files_by_level(rocksdb::DB& db, rocksdb::ColumnFamilyHandle* family) {
  rocksdb::ColumnFamilyMetaData found;
  db.GetColumnFamilyMetaData(family, &found);
  std::vector<std::vector<key_span>> levels;
  for (const auto& level : found.levels) {
    auto& files = levels.emplace_back();
    for (const auto& file : level.files)
      files.push_back({file.smallestkey, file.largestkey, file.size});
  }
  while (levels.size() > 1 && levels.back().empty())
    levels.pop_back();
  return levels;
}

} // namespace

// -- one purge ----------------------------------------------------------------

class purge_store::run {
public:
  struct started_task {
    purge_task task;
    std::uint64_t drops = 0; // of the shard, when the purge began
  };

  /// All text to purge must be deleted by now.
  run(const rocks_handles& handles, shard_table& table,
      std::vector<started_task> tasks)
    : handles_(handles), db_(*handles.db), table_(table),
      tasks_(std::move(tasks)), sequence_(db_.GetLatestSequenceNumber()) {
    for (const auto& [task, drops] : tasks_)
      wanted_.push_back({shard_begin(task.shard), shard_end(task.shard)});
  }

  io_status step(std::atomic<bool>& stop, progress& out) {
    out = progress::working;
    switch (phase_) {
      case phase::flush:
        if (!has_older_snapshot())
          return flush();
        break;
      case phase::compact: return compact(stop);
      case phase::await_deletion:
        if (has_obsolete_files())
          break;
        out = progress::done;
        return write_marks();
    }
    out = progress::waiting;
    return {};
  }

private:
  enum class phase : std::uint8_t { flush, compact, await_deletion };

  /// A compaction keeps every row that a frozen state of any shard can see.
  [[nodiscard]] bool has_older_snapshot() const {
    using properties = rocksdb::DB::Properties;
    std::uint64_t oldest = 0; // 0: there is none
    db_.GetIntProperty(properties::kOldestSnapshotSequence, &oldest);
    return oldest != 0 && oldest < sequence_;
  }

  /// RocksDB deletes a write-ahead log when all column families have flushed
  /// what is in it.
  io_status flush() {
    auto status = note_files(".log");
    // Only a flush that finds a change begins a new log. So we make one, which
    // deletes nothing, and flush its family first.
    if (status.ok())
      status = db_.Delete({}, handles_.node, fact_key({}));
    if (status.ok())
      status = db_.Flush({}, {handles_.node, handles_.raft, handles_.data});
    families_ = {{handles_.raft}, {handles_.data}};
    phase_ = phase::compact;
    return status_of(status);
  }

  io_status compact(std::atomic<bool>& stop) {
    auto& family = families_.front();
    const auto levels = files_by_level(db_, family.handle);
    const auto free = free_bytes();
    // If the last level is another one now, an automatic compaction may have
    // moved old rows beyond the reach of ours. Then we start again.
    if (family.plan.empty() && levels.size() > family.levels) {
      family.levels = levels.size();
      const auto spans = plan_purge(
        wanted_, levels.size() > 1 ? levels.back() : std::vector<key_span>{},
        std::min(limits::purge_step_bytes, free / 8));
      family.plan.assign(spans.begin(), spans.end());
    }
    if (family.plan.empty())
      return end_family();
    const auto span = family.plan.front();
    family.plan.pop_front();
    // The new files exist beside the old ones, and the log must find room too.
    if (const auto needed = 2 * bytes_in(span, levels); needed > free)
      return {"the disk needs " + std::to_string(needed / 1'000'000 + 1)
              + " MB of free space"};
    rocksdb::CompactRangeOptions how;
    // A file of the last level has old rows if a frozen state needed them.
    how.bottommost_level_compaction
      = rocksdb::BottommostLevelCompaction::kForce;
    how.exclusive_manual_compaction = false;
    how.canceled = &stop;
    const rocksdb::Slice first{span.first};
    const rocksdb::Slice last{span.last};
    return status_of(db_.CompactRange(how, family.handle, &first, &last));
  }

  io_status end_family() {
    families_.pop_front();
    if (!families_.empty())
      return {};
    phase_ = phase::await_deletion;
    const auto status = note_files(".sst");
    return status_of(status.ok() ? replace_manifest() : status);
  }

  /// The MANIFEST still has keys of the files that its last change removed.
  rocksdb::Status replace_manifest() {
    auto status = note_files("MANIFEST-");
    if (status.ok())
      status = db_.Delete({}, handles_.node, fact_key({}));
    return status.ok() ? db_.Flush({}, handles_.node) : status;
  }

  static std::uint64_t
  bytes_in(const key_span& span,
           const std::vector<std::vector<key_span>>& levels) {
    std::uint64_t sum = 0;
    for (const auto& files : levels)
      for (const auto& file : files)
        sum += file.overlaps(span) ? file.bytes : 0;
    return sum;
  }

  /// RocksDB deletes a file in the background, once no reader and no backup
  /// uses it.
  [[nodiscard]] bool has_obsolete_files() {
    std::vector<rocksdb::LiveFileMetaData> live;
    db_.GetLiveFilesMetaData(&live);
    for (const auto& file : live)
      old_files_.erase(file.relative_filename);
    std::erase_if(old_files_, [this](const std::string& name) {
      return db_.GetEnv()->FileExists(db_.GetName() + '/' + name).IsNotFound();
    });
    return !old_files_.empty();
  }

  /// Unsynced: if the marks get lost, the node purges once more.
  io_status write_marks() {
    std::lock_guard lock{table_.mutex()};
    rocksdb::WriteBatch batch;
    for (const auto& [task, drops] : tasks_)
      if (drops == table_.drops(task.shard))
        batch.Put(handles_.node, purge_mark_key(task.shard),
                  encode(purge_mark{.through = task.through}));
    return status_of(db_.Write({}, &batch));
  }

  /// Adds files to those that must be in use or gone when the purge ends.
  rocksdb::Status note_files(std::string_view affix) {
    std::vector<std::string> names;
    const auto status = db_.GetEnv()->GetChildren(db_.GetName(), &names);
    for (const auto& name : names)
      if (name.starts_with(affix) || name.ends_with(affix))
        old_files_.insert(name);
    return status;
  }

  /// Unlimited if the file system does not say.
  [[nodiscard]] std::uint64_t free_bytes() const {
    std::uint64_t free = 0;
    return db_.GetEnv()->GetFreeSpace(db_.GetName(), &free).ok()
             ? free
             : std::numeric_limits<std::uint64_t>::max();
  }

  struct family_work {
    rocksdb::ColumnFamilyHandle* handle = nullptr;
    std::size_t levels = 0; // when the plan was made
    std::deque<key_span> plan{};
  };

  const rocks_handles& handles_;
  rocksdb::DB& db_;
  shard_table& table_;
  std::vector<started_task> tasks_;
  std::uint64_t sequence_; // of RocksDB's last change, when the purge began
  std::vector<key_span> wanted_;
  phase phase_ = phase::flush;
  std::deque<family_work> families_;
  std::set<std::string> old_files_;
};

// -- the store ----------------------------------------------------------------

purge_store::purge_store(const rocks_handles& handles, shard_table& table,
                         state_store& state, snapshot_store& snapshots)
  : handles_(handles), table_(table), state_(state), snapshots_(snapshots) {}

purge_store::~purge_store() = default;

std::vector<purge_state> purge_store::states() const {
  std::vector<purge_state> found;
  for (std::uint16_t i = 0; i < limits::shard_count; ++i) {
    const shard_id shard{i};
    // In this order, so that no change in between can hide a pending purge.
    const auto key = raft_keys{shard}.replica();
    const bool has_replica = has_log_rows(handles_, key, key + '\0');
    const auto applied = table_.applied(shard);
    const auto queue = state_.jobs(shard);
    const auto mark = read_purge_mark(handles_, shard);
    if (has_replica || mark.dropped)
      found.push_back(
        {shard, applied, queue.has_purge() || !mark.covers(queue)});
  }
  return found;
}

std::vector<purge_task> purge_store::tasks() const {
  std::vector<purge_task> found;
  for (std::uint16_t i = 0; i < limits::shard_count; ++i) {
    const shard_id shard{i};
    const auto queue = state_.jobs(shard);
    if (!read_purge_mark(handles_, shard).covers(queue))
      found.push_back({shard, queue.purge_through});
  }
  return found;
}

bool purge_store::is_ready(const purge_task& task) const {
  const raft_keys keys{task.shard};
  if (has_log_rows(handles_, keys.entry(log_index{0}),
                   keys.entry(log_index{task.through.value() + 1})))
    return false;
  std::lock_guard lock{table_.mutex()};
  const auto* copy = table_.staged(task.shard);
  return copy == nullptr || copy->is_complete
         || copy->meta.index >= task.through;
}

io_status purge_store::begin(const std::vector<purge_task>& ready) {
  std::vector<run::started_task> started;
  for (auto task : ready) {
    std::lock_guard lock{table_.mutex()};
    // The replica may have been dropped since the task was found.
    task.through = std::min(task.through, table_.applied(task.shard));
    // Raft never installs a snapshot that the replica has overtaken.
    if (const auto* copy = table_.staged(task.shard);
        copy != nullptr && copy->meta.index < task.through)
      table_.give_up_staging(task.shard);
    started.push_back({task, table_.drops(task.shard)});
  }
  auto status = snapshots_.sweep();
  run_ = std::make_unique<run>(handles_, table_, std::move(started));
  return status;
}

io_status purge_store::step(std::atomic<bool>& stop, progress& out) {
  return run_->step(stop, out);
}

} // namespace caucus::storage
