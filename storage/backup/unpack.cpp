// Installs each shard's full backup as a snapshot, then applies the Raft log
// entries from the incremental backups.
#include "storage/backup/unpack.hpp"

#include "model/limits.hpp"
#include "storage/files/marker.hpp"
#include "storage/files/orphans.hpp"
#include "storage/rocks/database.hpp"
#include "storage/rocks/stop_on_error.hpp"
#include "support/stop_with.hpp"
#include "support/text.hpp"
#include "support/utc_time.hpp"

#include <algorithm>
#include <filesystem>
#include <fstream>
#include <ranges>

namespace caucus::backups {

namespace {

/// Restores as much of one Raft group as its intact objects allow.
struct group_unpacker {
  repository& from;
  const manifest& backup;
  storage::database& db;
  const std::string& uploads;
  const damage_handlers& on_damage;
  shard_id shard;
  /// What is restored includes everything from the backups below this number.
  std::uint64_t restored_below = 0;
  std::set<object_ref> tried{}; // indexes and chunk lists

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
      index = from.load<shard_index>(shard, object);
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
    for (const auto& chunk : from.load<object_list>(shard, index.rows)) {
      const auto path = path_of(shard, chunk);
      staging how{};
      stop_on_error(db.snapshots().stage(shard, from.read(path), how));
      if (how != staging::good)
        throw damage{path, false};
    }
    stop_on_error(db.snapshots().complete(shard));
    const log_write install{.shard = shard,
                            .state = hard_state{index.base.term, {}},
                            .install = index.base};
    stop_on_error(db.log().write({&install, 1}));
    restored_below = index.rows.number;
  }

  /// Returns false if damage ends the log early.
  bool replay_log(const shard_index& index) {
    try {
      for (const auto& list : index.log_lists)
        replay_segments(from.load<object_list>(shard, list));
      replay_segments(index.log);
      return true;
    } catch (const damage& found) {
      on_damage.object(found);
      return false;
    }
  }

  /// Does not store the entries, because a restore copies only the tables.
  void replay_segments(const object_list& segments) {
    for (const auto& segment : segments) {
      restored_below = segment.number;
      const storage::apply_request request{
        shard, from.load<log_segment>(shard, segment).entries};
      for (const auto& entry : request.entries)
        if (!entry.payload)
          throw damage{path_of(shard, segment), false};
      std::vector<std::vector<storage::applied_entry>> applied;
      stop_on_error(db.writer().apply({&request, 1}, applied));
    }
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
        out << from.read(path_of(shard, piece));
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
  for (std::uint16_t i = 0; i < limits::raft_group_count; ++i)
    group_unpacker{from, backup, db, uploads, on_damage, shard_id{i}}.run();
  mark_uploads(db.state(), uploads);
}

} // namespace caucus::backups
