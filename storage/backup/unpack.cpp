// Installs each shard's full backup as a snapshot, then applies the Raft log
// entries from the incremental backups.
#include "storage/backup/unpack.hpp"

#include "model/limits.hpp"
#include "model/limits/backups.hpp"
#include "storage/files/marker.hpp"
#include "storage/files/orphans.hpp"
#include "storage/rocks/database.hpp"
#include "storage/rocks/stop_on_error.hpp"
#include "support/resources.hpp"
#include "support/stop_with.hpp"
#include "support/text.hpp"
#include "support/utc_time.hpp"

#include <algorithm>
#include <filesystem>
#include <fstream>
#include <future>
#include <mutex>
#include <ranges>

namespace caucus::backups {

namespace {

/// Restores as much of one Raft group as its intact objects allow. Several
/// groups are restored concurrently, but only their downloads overlap.
struct group_unpacker {
  repository& from;
  const manifest& backup;
  storage::database& db;
  const std::string& uploads;
  const damage_handlers& on_damage;
  shard_id shard;
  std::unique_lock<std::mutex>& lock; // held except during downloads
  /// What is restored includes everything from the backups below this number.
  std::uint64_t restored_below = 0;
  std::set<object_ref> tried{}; // indexes and chunk lists

  /// Returns the result of `read`, and lets other groups proceed meanwhile.
  auto unlocked(const auto& read) {
    lock.unlock();
    struct relock {
      std::unique_lock<std::mutex>& lock;
      ~relock() { lock.lock(); }
    } const guard{lock};
    return read();
  }

  template <class T>
  T load(const object_ref& object) {
    return unlocked([&] { return from.load<T>(shard, object); });
  }

  std::string download(const object_ref& object) {
    return unlocked([&] { return from.read(path_of(shard, object)); });
  }

  void run() {
    if (unpack_from(backup))
      return;
    const auto names = from.list_manifests();
    for (const auto& earlier : backup.kept | std::views::drop(1))
      try {
        if (std::ranges::binary_search(names, earlier.name)
            && unpack_from(
              from.load<manifest>(manifests_directory + earlier.name)))
          return;
      } catch (const damage& found) {
        on_damage.object(found);
      }
    report_loss("all its data");
  }

  /// Returns false if `source` has no usable full backup of the group.
  bool unpack_from(const manifest& source) {
    const bool is_fallback = &source != &backup;
    const auto& object = source.shards.at(shard.value());
    shard_index index;
    try {
      if (!tried.insert(object).second)
        return false;
      index = load<shard_index>(object);
      // No reachable node had the control group at backup time.
      if (index.applied == log_index{})
        return !is_fallback;
      if (!tried.insert(index.rows).second)
        return false;
      install_base(index);
    } catch (const damage& found) {
      on_damage.object(found);
      const log_write drop{.shard = shard, .drop = true};
      stop_on_error(db.log().write({&drop, 1}));
      return false;
    }
    const bool is_replayed = replay_log(index);
    if (is_replayed)
      restored_below = leading_number(source.name()) + 1;
    if (!is_replayed || is_fallback)
      report_loss("the changes after " + describe_restored_time());
    unpack_files(index);
    return true;
  }

  void install_base(const shard_index& index) {
    using staging = storage::snapshot_store::staging;
    const log_write create{.shard = shard,
                           .create = make_replica_id(backup.writer, 1)};
    stop_on_error(db.log().write({&create, 1}));
    db.snapshots().begin(shard, index.base);
    for (const auto& chunk : load<object_list>(index.rows)) {
      staging how{};
      stop_on_error(db.snapshots().stage(shard, download(chunk), how));
      if (how != staging::good)
        throw damage{path_of(shard, chunk), false};
    }
    stop_on_error(db.snapshots().complete(shard));
    const log_write install{.shard = shard,
                            .state = hard_state{index.base.term, {}},
                            .install = index.base};
    stop_on_error(db.log().write({&install, 1}));
    restored_below = index.rows.number;
  }

  /// Returns false if damage or a gap (see `pending_full`) ends the log early.
  bool replay_log(const shard_index& index) {
    try {
      for (const auto& list : index.log_lists)
        if (!replay_segments(load<object_list>(list)))
          return false;
      return replay_segments(index.log)
             && db.state().applied(shard) >= index.applied;
    } catch (const damage& found) {
      on_damage.object(found);
      return false;
    }
  }

  /// Does not store the entries, because a restore copies only the tables.
  /// Returns false at a gap.
  bool replay_segments(const object_list& segments) {
    for (const auto& segment : segments) {
      restored_below = segment.number;
      storage::apply_request request{shard, load<log_segment>(segment).entries};
      const auto next = db.state().applied(shard).value() + 1;
      std::erase_if(request.entries, [next](const log_entry& entry) {
        return entry.index.value() < next; // the full backup contains it
      });
      if (request.entries.empty())
        continue;
      if (request.entries.front().index.value() != next)
        return false;
      for (const auto& entry : request.entries)
        if (!entry.payload)
          throw damage{path_of(shard, segment), false};
      std::vector<std::vector<storage::applied_entry>> applied;
      stop_on_error(db.writer().apply({&request, 1}, applied));
    }
    return true;
  }

  void unpack_files(const shard_index& index) {
    try {
      from.for_each_file(shard, index.files,
                         std::bind_front(&group_unpacker::unpack_file, this));
    } catch (const damage& found) {
      on_damage.object(found);
      report_loss("its uploaded files, except for the latest "
                  + std::to_string(index.new_files.size()));
    }
    for (const auto& file : index.new_files)
      unpack_file(file);
  }

  void unpack_file(const stored_file& file) {
    // Prevent path traversal: an unencrypted backup can be forged.
    if (file.name.find('/') != file.name.npos)
      stop_with("a file name in the backup is damaged");
    const auto id = files::parse_object_name(file.name);
    const auto row = id ? db.state().file(*id) : std::nullopt;
    // A backup lists a deleted file until the shard's next full backup. A
    // restored node would never remove it, because no row refers to it.
    if (!row || row->is_released())
      return;
    const auto path = uploads + '/' + file.name;
    std::ofstream out{path, std::ios::binary};
    try {
      for (const auto& piece : file.pieces)
        out << download(piece);
    } catch (const damage& found) {
      std::filesystem::remove(path);
      on_damage.object(found);
      return report_loss("the uploaded file of " + describe_use(*row));
    }
    if (!out.flush())
      throw std::runtime_error{"cannot write " + path};
  }

  /// The latest time up to which the group is known to be complete.
  [[nodiscard]] std::string describe_restored_time() const {
    auto time = db.state().last_entry_ms(shard);
    for (const auto& kept : backup.kept)
      if (!kept.is_behind && leading_number(kept.name) < restored_below)
        time = std::max(time, kept.began_ms);
    return time == 0 ? "its last full backup"
                     : format_utc(time, "%Y-%m-%d %H:%M:%S UTC");
  }

  void report_loss(const std::string& what) const {
    on_damage.loss((shard == control_shard
                      ? "the control group (settings, API keys and webhooks)"
                      : "shard " + std::to_string(shard.value()))
                   + " loses " + what);
  }
};

/// Records which file store the restored uploads came from.
void mark_uploads(storage::state_store& tables, const std::string& uploads) {
  const auto layout = tables.cluster().files;
  if (layout.empty() && std::filesystem::is_empty(uploads))
    return;
  const auto written = files::write_marker(
    *files::open_directory(uploads),
    {layout.empty() ? files::unknown_store : layout.back().id,
     files::no_owner});
  if (!written.ok())
    stop_with(written.problem);
}

} // namespace

void unpack(repository& from, const manifest& backup, storage::database& db,
            const std::string& uploads, const damage_handlers& on_damage) {
  stop_on_error(storage::save_format(db.node(), backup.format));
  std::filesystem::create_directory(uploads);
  std::mutex mutex;
  std::uint16_t next = 0;
  const auto unpack_groups = [&] {
    std::unique_lock lock{mutex};
    try {
      while (next < limits::raft_group_count)
        group_unpacker{from,      backup,           db,  uploads,
                       on_damage, shard_id{next++}, lock}
          .run();
    } catch (...) {
      next = limits::raft_group_count; // stops the other threads
      throw;
    }
  };
  std::vector<std::future<void>> threads(std::clamp<std::size_t>(
    read_available_memory("/") / limits::restore_shard_bytes, 1,
    limits::restore_shards_max));
  for (auto& thread : threads)
    thread = std::async(std::launch::async, unpack_groups);
  for (auto& thread : threads)
    thread.get();
  mark_uploads(db.state(), uploads);
}

} // namespace caucus::backups
