// Purges deleted text from the node's disk. A crash or power loss during a
// purge loses no data.
#include "storage/rocks/purge_store.hpp"

#include "model/limits/jobs.hpp"
#include "storage/rocks/file_rewrite.hpp"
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
  // If the progress record is unreadable, simply purge the whole shard again.
  if (!read_row(handles, handles.node, purge_mark_key(shard), mark).ok())
    return {.dropped = true};
  return mark.value_or(purge_mark{});
}

/// Whether the key range has any Raft rows. Also true after a read error.
bool has_log_rows(const rocks_handles& handles, const std::string& begin,
                  const std::string& end) {
  bool found = false;
  const auto status = visit_rows(
    handles, handles.raft, begin, end,
    [&found](std::string_view, std::string_view) { return !(found = true); });
  return found || !status.ok();
}

/// Returns a column family's SST files by level, up to the last non-empty one.
std::vector<std::vector<key_span>>
files_by_level(rocksdb::DB& db, rocksdb::ColumnFamilyHandle* family) {
  rocksdb::ColumnFamilyMetaData found;
  db.GetColumnFamilyMetaData(family, &found);
  std::vector<std::vector<key_span>> levels;
  for (const auto& level : found.levels) {
    auto& files = levels.emplace_back();
    for (const auto& file : level.files)
      files.push_back(
        {file.smallestkey, file.largestkey, file.size, file.name});
  }
  while (levels.size() > 1 && levels.back().empty())
    levels.pop_back();
  return levels;
}

} // namespace

// -- state of a running purge -------------------------------------------------

/// Flushes the memtables, compacts deleted rows away, rewrites the SST files
/// with overwritten rows, and waits until RocksDB has deleted the old files.
class purge_store::run {
public:
  struct started_task {
    purge_task task;
    std::uint64_t drops = 0; // `shard_table::drops` when the purge began
  };

  /// The text to purge must already have been deleted from the tables.
  run(const rocks_handles& handles, shard_table& table,
      std::vector<started_task> tasks, stale_rows stale)
    : handles_(handles), db_(*handles.db), table_(table),
      tasks_(std::move(tasks)), sequence_(db_.GetLatestSequenceNumber()),
      stale_(std::move(stale)) {
    span_set logs;
    for (const auto& [task, drops] : tasks_)
      logs.add(shard_begin(task.shard), shard_end(task.shard));
    walks_ = {{handles_.raft, logs}, {handles_.data, stale_.overwritten}};
  }

  [[nodiscard]] const std::vector<started_task>& tasks() const noexcept {
    return tasks_;
  }

  io_status step(std::atomic<bool>& stop, progress& out) {
    out = progress::working;
    switch (phase_) {
      case phase::flush:
        // Wait for older RocksDB snapshots: compaction keeps every row that
        // they can see.
        if (!has_snapshot_before(db_, sequence_))
          return flush();
        break;
      case phase::compact: return compact_erased(stop);
      case phase::rewrite:
        return stop ? io_status{"this node is shutting down"}
                    : rewrite_next(out);
      case phase::await_deletion:
        if (has_obsolete_files())
          break;
        out = progress::done;
        return write_marks();
    }
    out = progress::waiting;
    return {};
  }

  [[nodiscard]] bool awaits_deletion() const {
    return phase_ == phase::await_deletion;
  }

private:
  enum class phase : std::uint8_t { flush, compact, rewrite, await_deletion };

  /// Iterates over the SST files that may contain `keys`, starting at level 0.
  /// Concurrent compactions only move rows to deeper levels, so none is missed.
  struct file_walk {
    rocksdb::ColumnFamilyHandle* family = nullptr;
    span_set keys{};
    std::size_t level = 0;
    std::string from{}; // the key at which to resume in this level
  };

  /// RocksDB deletes a write-ahead log when all column families have flushed
  /// what is in it.
  io_status flush() {
    auto status = note_files(".log");
    // RocksDB starts a new WAL only when it flushes a non-empty memtable. So
    // write a dummy deletion, and flush its column family first.
    if (status.ok())
      status = db_.Delete({}, handles_.node, fact_key({}));
    if (status.ok())
      status = db_.Flush({}, {handles_.node, handles_.raft, handles_.data});
    phase_ = phase::compact;
    return status_of(status);
  }

  /// Compacts tombstones down to the last level, the only level where their
  /// keys are dropped too.
  io_status compact_erased(std::atomic<bool>& stop) {
    const auto levels = files_by_level(db_, handles_.data);
    // If a new last LSM level has appeared, an automatic compaction may have
    // moved old rows below the levels that we compacted. Start again in that
    // case.
    if (plan_.empty() && levels.size() > planned_levels_) {
      planned_levels_ = levels.size();
      const auto spans = plan_purge(
        stale_.erased,
        levels.size() > 1 ? levels.back() : std::vector<key_span>{},
        std::min(limits::purge_step_bytes, free_bytes() / 8));
      plan_.assign(spans.begin(), spans.end());
    }
    if (plan_.empty()) {
      phase_ = phase::rewrite;
      return {};
    }
    const auto span = plan_.front();
    plan_.pop_front();
    if (auto room = check_free_space(bytes_in(span, levels)); !room.ok())
      return room;
    rocksdb::CompactRangeOptions how;
    // Compact the last level too: its SST files may hold old row versions that
    // a RocksDB snapshot once needed.
    how.bottommost_level_compaction
      = rocksdb::BottommostLevelCompaction::kForce;
    how.exclusive_manual_compaction = false;
    how.canceled = &stop;
    const rocksdb::Slice first{span.first};
    const rocksdb::Slice last{span.last};
    return status_of(db_.CompactRange(how, handles_.data, &first, &last));
  }

  io_status rewrite_next(progress& out) {
    auto& walk = walks_.front();
    const auto levels = files_by_level(db_, walk.family);
    if (walk.level >= levels.size())
      return end_walk();
    const auto& files = levels[walk.level];
    const auto file = std::ranges::find_if(files, [&walk](const key_span& one) {
      return one.last >= walk.from
             && walk.keys.overlaps(std::max(one.first, walk.from), one.last);
    });
    if (file == files.end()) {
      ++walk.level;
      walk.from.clear();
      return {};
    }
    file_rewrite job{walk.family, {file->file}, static_cast<int>(walk.level)};
    const auto bytes
      = walk.level == 0 ? take_level_0(levels, job) : file->bytes;
    if (auto room = check_free_space(bytes); !room.ok())
      return room;
    const auto status = rewrite_files(handles_, job, walk.keys);
    if (status.ok())
      walk.from = walk.level == 0 ? all_keys.last : file->last + '\0';
    else if (status.IsAborted()
             || (status.IsInvalidArgument()
                 && levels != files_by_level(db_, walk.family)))
      out = progress::waiting; // blocked by a snapshot or another compaction
    else
      return status_of(status);
    return {};
  }

  /// Adds all level 0 files to `job`, because they overlap. If they are small,
  /// the output stays in level 0, which avoids rewriting the next level too.
  /// Returns an upper bound of the bytes to rewrite.
  std::uint64_t take_level_0(std::span<const std::vector<key_span>> levels,
                             file_rewrite& job) {
    job.files.clear();
    for (const auto& file : levels.front())
      job.files.push_back(file.file);
    std::uint64_t level = 0;
    if (bytes_in(all_keys, levels.first(1)) > limits::table_file_bytes)
      db_.GetIntProperty(job.family, rocksdb::DB::Properties::kBaseLevel,
                         &level);
    job.output_level = static_cast<int>(level);
    return bytes_in(
      all_keys, levels.first(std::min<std::size_t>(level + 1, levels.size())));
  }

  /// Requires twice `bytes` of free space: the new files coexist with the old
  /// ones, and the WAL needs space too.
  [[nodiscard]] io_status check_free_space(std::uint64_t bytes) const {
    if (2 * bytes <= free_bytes())
      return {};
    return {"the disk needs " + std::to_string(2 * bytes / 1'000'000 + 1)
            + " MB of free space"};
  }

  io_status end_walk() {
    walks_.pop_front();
    if (!walks_.empty())
      return {};
    phase_ = phase::await_deletion;
    const auto status = note_files(".sst");
    return status_of(status.ok() ? replace_manifest() : status);
  }

  /// Forces a new MANIFEST, because the current one still contains the boundary
  /// keys of the SST files that were removed last.
  rocksdb::Status replace_manifest() {
    auto status = note_files("MANIFEST-");
    if (status.ok())
      status = db_.Delete({}, handles_.node, fact_key({}));
    return status.ok() ? db_.Flush({}, handles_.node) : status;
  }

  static std::uint64_t bytes_in(const key_span& span,
                                std::span<const std::vector<key_span>> levels) {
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

  /// Records the purge as complete. No sync is needed: if the write is lost,
  /// the node just purges again.
  io_status write_marks() {
    std::lock_guard lock{table_.mutex()};
    rocksdb::WriteBatch batch;
    for (const auto& [task, drops] : tasks_)
      if (drops == table_.drops(task.shard))
        batch.Put(handles_.node, purge_mark_key(task.shard),
                  encode(purge_mark{.through = task.through}));
    return status_of(db_.Write({}, &batch));
  }

  /// Records the files whose names start or end with `affix`. The purge
  /// finishes only when each of them is deleted or is a live SST file.
  rocksdb::Status note_files(std::string_view affix) {
    std::vector<std::string> names;
    const auto status = db_.GetEnv()->GetChildren(db_.GetName(), &names);
    for (const auto& name : names)
      if (name.starts_with(affix) || name.ends_with(affix))
        old_files_.insert(name);
    return status;
  }

  /// Returns the maximum value if the file system does not report free space.
  [[nodiscard]] std::uint64_t free_bytes() const {
    std::uint64_t free = 0;
    return db_.GetEnv()->GetFreeSpace(db_.GetName(), &free).ok()
             ? free
             : std::numeric_limits<std::uint64_t>::max();
  }

  static inline const key_span all_keys{"", "\xff"};

  const rocks_handles& handles_;
  rocksdb::DB& db_;
  shard_table& table_;
  std::vector<started_task> tasks_;
  std::uint64_t sequence_; // RocksDB's sequence number when the purge began
  stale_rows stale_;
  phase phase_ = phase::flush;
  std::deque<key_span> plan_;
  std::size_t planned_levels_ = 0;
  std::deque<file_walk> walks_;
  std::set<std::string> old_files_;
};

// -- implementation of `purge_store` ------------------------------------------

purge_store::purge_store(const rocks_handles& handles, shard_table& table,
                         state_store& state, snapshot_store& snapshots)
  : handles_(handles), table_(table), state_(state), snapshots_(snapshots) {}

purge_store::~purge_store() = default;

bool purge_store::awaits_deletion() const {
  return run_ && run_->awaits_deletion();
}

std::vector<purge_state> purge_store::states() const {
  std::vector<purge_state> found;
  for (std::uint16_t i = 0; i < limits::shard_count; ++i) {
    const shard_id shard{i};
    // These reads are not atomic. Keep their order, which ensures that a
    // concurrent change cannot make a pending purge appear finished.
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
  stale_rows stale;
  for (auto task : ready) {
    std::lock_guard lock{table_.mutex()};
    // Cap the purge at the applied index, because the replica may have been
    // dropped since `tasks()` returned this task.
    task.through = std::min(task.through, table_.applied(task.shard));
    // Discard a received Raft snapshot that is older than the replica's own
    // state. Raft would never install it.
    if (const auto* copy = table_.staged(task.shard);
        copy != nullptr && copy->meta.index < task.through)
      table_.give_up_staging(task.shard);
    auto& rows = unfinished_[task.shard];
    rows.add(std::exchange(table_.stale()[task.shard.value()], {}));
    for (auto* set : {&rows.erased, &rows.overwritten})
      set->coarsen(limits::stale_spans_max);
    // Purge the whole shard if its replica was dropped. After a restart, only
    // the persisted `purge_mark` records this.
    if (read_purge_mark(handles_, task.shard).dropped)
      rows.add_shard(task.shard);
    stale.add(rows);
    started.push_back({task, table_.drops(task.shard)});
  }
  auto status = snapshots_.sweep();
  run_ = std::make_unique<run>(handles_, table_, std::move(started),
                               std::move(stale));
  return status;
}

std::vector<message_span> purge_store::stale_messages(shard_id shard) const {
  return table_.stable(shard, [&](const data_keys& keys) {
    return unfinished_.at(shard).messages(keys);
  });
}

io_status purge_store::step(std::atomic<bool>& stop, progress& out) {
  auto status = run_->step(stop, out);
  if (out == progress::done)
    for (const auto& started : run_->tasks())
      unfinished_.erase(started.task.shard);
  return status;
}

} // namespace caucus::storage
