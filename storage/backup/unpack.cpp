// Installs each shard's full backup as a snapshot, then applies the Raft log
// entries from the incremental backups.
#include "storage/backup/unpack.hpp"

#include "model/limits.hpp"
#include "storage/files/marker.hpp"
#include "storage/files/orphans.hpp"
#include "storage/rocks/database.hpp"
#include "storage/rocks/stop_on_error.hpp"
#include "support/expected.hpp"
#include "support/stop_with.hpp"

#include <filesystem>
#include <fstream>

namespace caucus::backups {

namespace {

/// Does not store the entries, because a restore copies only the tables.
void replay_segments(repository& from, shard_id shard,
                     const object_list& segments, storage::database& db) {
  for (const auto& segment : segments) {
    const storage::apply_request request{
      shard, from.load<log_segment>(shard, segment).entries};
    for (const auto& entry : request.entries)
      if (!entry.payload)
        throw damage{path_of(shard, segment), false};
    std::vector<std::vector<storage::applied_entry>> applied;
    stop_on_error(db.writer().apply({&request, 1}, applied));
  }
}

void unpack_tables(repository& from, shard_id shard, const shard_index& index,
                   storage::database& db) {
  using staging = storage::snapshot_store::staging;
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
  for (const auto& list : index.log_lists)
    replay_segments(from, shard, from.load<object_list>(shard, list), db);
  replay_segments(from, shard, index.log, db);
}

/// A backup lists a deleted file until the shard's next full backup. A restored
/// node would never remove such a file, because no row refers to it.
bool is_deleted_upload(storage::state_store& tables, const stored_file& file) {
  const auto id = files::parse_object_name(file.name);
  if (!id)
    return false;
  const auto row = tables.file(*id);
  return !row || row->is_released();
}

/// Restores one uploaded file. Fails if it is corrupt.
expected<void> unpack_file(repository& from, shard_id shard,
                           const stored_file& file,
                           const std::string& uploads) {
  // Prevent path traversal: an unencrypted backup can be forged.
  if (file.name.find('/') != file.name.npos)
    throw damage{"a file name in the backup", false};
  const auto path = uploads + '/' + file.name;
  std::ofstream out{path, std::ios::binary};
  try {
    for (const auto& piece : file.pieces)
      out << from.read(path_of(shard, piece));
  } catch (const damage& found) {
    std::filesystem::remove(path);
    return unexpected{std::string{"an uploaded file is lost: "} + found.what()};
  }
  if (!out.flush())
    throw std::runtime_error{"cannot write " + path};
  return {};
}

} // namespace

void unpack(repository& from, const manifest& backup, storage::database& db,
            const std::string& uploads, const damage_handlers& on_damage) {
  stop_on_error(storage::save_format(db.node(), backup.format));
  std::filesystem::create_directory(uploads);
  for (std::uint16_t i = 0; i < limits::raft_group_count; ++i)
    try {
      const shard_id shard{i};
      const auto index = from.load<shard_index>(shard, backup.shards.at(i));
      if (index.applied == log_index{})
        continue; // no reachable node had the control group at backup time
      const log_write create{.shard = shard,
                             .create = make_replica_id(backup.writer, 1)};
      stop_on_error(db.log().write({&create, 1}));
      unpack_tables(from, shard, index, db);
      const auto restore_file = [&](const stored_file& file) {
        if (is_deleted_upload(db.state(), file))
          return;
        if (const auto unpacked = unpack_file(from, shard, file, uploads);
            !unpacked)
          on_damage.file(unpacked.error());
      };
      from.for_each_file(shard, index.files, restore_file);
      for (const auto& file : index.new_files)
        restore_file(file);
    } catch (const damage& found) {
      on_damage.shard(found.what());
      const log_write drop{.shard = shard_id{i}, .drop = true};
      stop_on_error(db.log().write({&drop, 1}));
    }
  if (const auto layout = db.state().cluster().files; !layout.empty())
    if (const auto written = files::write_marker(
          *files::open_directory(uploads), {layout.back().id, files::no_owner});
        !written.ok())
      stop_with(written.problem);
}

} // namespace caucus::backups
