// Builds a new cluster's data directory from surviving nodes and backups.
#include "apps/caucusd/restore/restore.hpp"

#include "apps/caucusd/clock.hpp"
#include "apps/caucusd/data_directory/identity.hpp"
#include "apps/caucusd/restore/offline_sizing.hpp"
#include "apps/caucusd/restore/replay_erasures.hpp"
#include "apps/caucusd/restore/restore_plan.hpp"
#include "apps/caucusd/restore/restored_control.hpp"
#include "auth/token.hpp"
#include "cluster/raft/configuration.hpp"
#include "model/limits.hpp"
#include "model/snowflake.hpp"
#include "storage/files/backup.hpp"
#include "storage/files/backup_checksums_rc1.hpp"
#include "storage/files/directory_store.hpp"
#include "storage/files/orphans.hpp"
#include "storage/restore/offline_store.hpp"
#include "storage/restore/reconcile.hpp"
#include "storage/rocks/directory_lock.hpp"
#include "storage/rocks/stop_on_error.hpp"
#include "support/memory_guard.hpp"
#include "support/stop_with.hpp"

#include <algorithm>
#include <iterator>
#include <memory>
#include <stdexcept>
#include <system_error>
#include <utility>

namespace caucus::node {

namespace {

namespace fs = std::filesystem;

bool is_copy(const fs::path& dir) {
  std::error_code error;
  return fs::is_directory(dir / "db", error);
}

std::unique_ptr<storage::database> open(const fs::path& dir,
                                        bool read_only = false) {
  // A low open file limit is enough, because each database row is read only
  // once.
  constexpr std::size_t files_per_store = 128;
  return storage::database::open(
           fit_to_memory({.dir = dir,
                          .open_files_max = files_per_store,
                          .read_only = read_only}))
    .value();
}

/// Rejects symbolic links, which could expose any local file as a downloadable
/// upload, and special files such as pipes, which could block forever.
void reject_special_files(const fs::path& dir) {
  for (const auto* directory : {"", "db", files::local_directory}) {
    if (!fs::exists(dir / directory))
      continue;
    for (const auto& entry : fs::directory_iterator{dir / directory})
      if (entry.is_symlink() || entry.is_other())
        stop_with(entry.path().string() + " is not a regular file");
  }
}

/// Finds the database copies in a backup: `from` itself, or its node-N
/// subdirectories.
void find_copies(const fs::path& from, const restore_progress& progress,
                 std::vector<fs::path>& out) {
  if (is_copy(from)) {
    out.push_back(from);
    return;
  }
  std::vector<fs::path> found;
  std::error_code error;
  for (fs::directory_iterator i{from, error}, end; !error && i != end;
       i.increment(error)) {
    if (!i->path().filename().string().starts_with("node-"))
      continue;
    if (is_copy(i->path()))
      found.push_back(i->path());
    else
      progress(i->path().string() + " is incomplete and cannot be used");
  }
  if (error || found.empty())
    stop_with(from.string() + " is not a backup"
              + (error ? ": " + error.message() : std::string{}));
  std::sort(found.begin(), found.end());
  out.insert(out.end(), found.begin(), found.end());
}

void check_survivor(const fs::path& dir) {
  if (!is_copy(dir))
    stop_with(dir.string() + " is not a Caucus data directory");
  reject_special_files(dir);
}

restore_plan plan_restore(const recovery& request) {
  std::vector<source_store> sources;
  for (const auto& dir : request.survivors) {
    check_survivor(dir);
    sources.push_back(read_source(dir, true));
  }
  for (const auto& dir : find_backup_copies(request.backups, request.progress))
    sources.push_back(read_source(dir, false));
  restore_plan plan{std::move(sources)};
  if (const auto lost = plan.lost_shards();
      !lost.empty() && !request.gives_up_shards)
    stop_with(
      "no restore source contains these shards: " + lost
      + (request.survivors.empty()
           ? ""
           : "\n" + plan.describe_absent_nodes()
               + "Add another --survivor, or a backup with --from. If you have "
                 "neither, --give-up-shards recreates these shards empty"));
  return plan;
}

/// Returns the newest signing key file (token.key) among the restore sources.
/// That is the longest, because each key rotation grows the file. Empty if no
/// source has one.
std::string read_newest_token_key(const recovery& request) {
  auto directories = request.survivors;
  directories.insert(directories.end(), request.backups.begin(),
                     request.backups.end());
  std::string newest;
  for (const auto& dir : directories) {
    if (!fs::exists(token_key_file(dir)))
      continue;
    const auto secret = auth::load_secret(token_key_file(dir)).value();
    if (secret.size() > newest.size())
      newest = secret;
  }
  return newest;
}

/// Builds the restored data directory. Nothing is written until `write`.
class directory_builder {
public:
  explicit directory_builder(const recovery& request) : request_(request) {}

  [[nodiscard]] std::string describe() const {
    auto text = plan_.describe();
    if (!control_.map.files.empty() && !has_file_store())
      text
        += request_.backups.empty()
             ? "Uploaded files: LOST, because no restore source contains them\n"
             : "Uploaded files: from the backup; later uploads are missing\n";
    if (token_key_.empty())
      text += "No surviving node has token.key: all users must log in again\n";
    return text;
  }

  /// Populates the empty directory `dir`, and syncs it to disk.
  void write(const fs::path& dir) {
    if (plan_.source_of(control_shard) == nullptr)
      request_.progress("no restore source contains the webhooks");
    if (token_key_.empty())
      request_.progress(
        "warning: token.key is not restored, so all users are logged out and "
        "2FA accepts only recovery codes. To avoid that, copy your newest "
        "token.key into the new data directory before you start the node. An "
        "older copy makes revoked signing keys valid again");
    else
      stop_on_error(auth::store_secret(token_key_file(dir), token_key_));
    const auto db = open(dir);
    stop_on_error(storage::save_format(db->node(), control_.map.format));
    storage::offline_store store{*db};
    copy_shards(store);
    storage::reconcile_shards(store, now_ms());
    const auto high_water_mark_ms = repeat_removals(store);
    if (const auto& layout = control_.map.files; !layout.empty())
      stop_on_error(
        db->node().put(files::fact_unscanned_store, layout.back().id));
    write_files(dir, store.state());
    for (std::uint16_t i = 0; i < limits::shard_count; ++i) {
      const auto replica = make_replica_id(self_, random_number());
      store.start_group(shard_id{i}, replica,
                        replication::encode_configuration({{replica, true}}));
    }
    stop_on_error(begin_raft_groups(db->log(), self_)); // the control group
    write_control(control_, *db);
    stop_on_error(db->log().sync());
    write_facts(db->node(), high_water_mark_ms);
  }

private:
  /// Whether the directory or bucket that the old cluster last used for uploads
  /// has survived.
  [[nodiscard]] bool has_file_store() const {
    if (control_.map.files.empty() || request_.has_lost_file_store)
      return false;
    const auto& last = control_.map.files.back();
    return std::ranges::any_of(plan_.sources(), [&](const auto& source) {
      return source.is_survivor
             && (!last.is_local() || source.owner.node == last.node);
    });
  }

  /// Whether to copy the object `name` from `source`. Even a surviving file
  /// store may lack files of a shard that comes from a backup, because they
  /// were deleted later.
  bool needs_upload(storage::state_store& tables, const source_store& source,
                    const std::string& name) const {
    const auto id = files::parse_object_name(name);
    const auto row = id ? tables.file(*id) : std::nullopt;
    return row && !row->is_released()
           && (source.is_survivor || !has_file_store()
               || plan_.source_of(shard_of(*id)) == &source);
  }

  [[nodiscard]] bool supplies_shard(const source_store& source) const {
    for (std::uint16_t i = 0; i < limits::shard_count; ++i)
      if (plan_.source_of(shard_id{i}) == &source)
        return true;
    return false;
  }

  void write_files(const fs::path& dir, storage::state_store& tables) {
    auto& layout = control_.map.files;
    if (request_.is_store_only)
      return;
    const bool keeps_store = has_file_store();
    std::vector<files::upload_source> directories;
    for (const auto& source : plan_.sources())
      if (source.is_survivor || !keeps_store || supplies_shard(source))
        directories.push_back(
          {source.dir.string(), [&](const std::string& name) {
             return needs_upload(tables, source, name);
           }});
    const auto before = layout;
    if (const auto written
        = files::restore_files(directories, dir.string(), self_, layout);
        !written.ok())
      stop_with(written.problem);
    if (keeps_store) {
      // Keep all buckets and shared directories, even those being migrated.
      const auto is_shared = std::not_fn(&store_row::is_local);
      std::erase_if(layout, is_shared);
      std::ranges::copy_if(before, std::back_inserter(layout), is_shared);
    }
    if (layout.empty() && !before.empty())
      request_.progress("no restore source contains the uploaded files");
    else if (!layout.empty() && !layout.back().is_local())
      request_.progress(
        "the new cluster has read-only access to the files in "
        + layout.back().access.url
        + ", until you run `caucus admin files move --take-over`");
  }

  void copy_shards(storage::offline_store& store) const {
    constexpr std::size_t shards_per_line = 8;
    std::size_t done = 0;
    for (const auto& source : plan_.sources()) {
      std::unique_ptr<storage::database> old;
      for (std::uint16_t i = 0; i < limits::shard_count; ++i) {
        if (plan_.source_of(shard_id{i}) != &source)
          continue;
        if (!old)
          old = open_backup_copy(source.dir);
        try {
          store.copy_shard(*old, shard_id{i});
        } catch (const std::runtime_error& why) {
          stop_with(source.dir.string() + ": " + shard_label(i) + why.what());
        }
        if (++done % shards_per_line == 0)
          request_.progress(std::to_string(done) + " of "
                            + std::to_string(limits::shard_count) + " shards");
      }
    }
  }

  /// Replays account deletions. Returns a timestamp above those in the message
  /// ids of all restore sources.
  unix_ms repeat_removals(storage::offline_store& store) const {
    const auto high_water_mark_ms
      = std::ranges::max_element(plan_.sources(), {},
                                 &source_store::high_water_mark_ms)
          ->high_water_mark_ms;
    // Surviving nodes may have account deletions that the supplied list lacks.
    auto removals = request_.survivors.empty()
                      ? std::vector<remove_user>{}
                      : storage::find_removals(store, now_ms());
    for (auto erasure : request_.erasures) {
      // If the restored data already has this account deletion, replay it as if
      // the user had requested it. That variant keeps open abuse reports, which
      // are evidence.
      const auto account = store.state().user(erasure.user);
      erasure.by_self
        = account && account->removal && account->removal->mode >= erasure.mode;
      push_checked(removals, erasure);
    }
    if (removals.empty())
      return high_water_mark_ms;
    request_.progress("replaying account deletions, which scans all messages");
    return replay_erasures(store, self_, high_water_mark_ms, removals);
  }

  /// Writes node metadata. The identity goes last, because it marks the data
  /// directory as complete.
  void write_facts(storage::node_store& facts,
                   unix_ms high_water_mark_ms) const {
    if (high_water_mark_ms != 0)
      stop_on_error(facts.put(fact_sequencer_high_water_mark,
                              std::to_string(high_water_mark_ms)));
    stop_on_error(
      save_identity(facts, {self_, cluster_id{random_number()}, {}}));
  }

  const recovery& request_;
  const restore_plan plan_ = plan_restore(request_);
  const node_id self_ = *plan_.sources().front().owner.node;
  const std::string token_key_ = read_newest_token_key(request_);
  restored_control control_ = read_control(plan_);
};

} // namespace

std::vector<fs::path> find_backup_copies(const std::vector<fs::path>& from,
                                         const restore_progress& on_skipped) {
  std::vector<fs::path> copies;
  for (const auto& dir : from)
    find_copies(dir, on_skipped, copies);
  if (copies.size() > limits::restore_copies_max)
    stop_with("too many restore sources: specify at most "
              + std::to_string(limits::restore_copies_max)
              + " backups or data directories");
  for (const auto& dir : copies)
    reject_special_files(dir);
  return copies;
}

std::unique_ptr<storage::database> open_backup_copy(const fs::path& dir) {
  // RocksDB would open a truncated MANIFEST as an older database. A node or a
  // repair that has used the directory has also changed the listed files.
  if (!storage::directory_lock::was_taken(dir))
    if (const auto verified = files::verify_database_checksums(dir);
        !verified.ok())
      stop_with(verified.problem);
  return open(dir, true);
}

cluster_id cluster_of_survivor(const fs::path& dir) {
  check_survivor(dir);
  identity owner;
  stop_on_error(load_identity(open_backup_copy(dir)->node(), owner),
                dir.string() + ": ");
  return owner.cluster;
}

void recover(const recovery& request) {
  directory_builder builder{request};
  const auto& given = request.to;
  const auto to = given.has_filename() ? given : given.parent_path();
  const auto part = to.string() + ".part";
  std::error_code error;
  if (fs::exists(to, error))
    stop_with(to.string()
              + ": this directory already exists; choose a new path");
  if (request.confirm)
    request.confirm(builder.describe());
  if (!fs::create_directory(part, error))
    stop_with(part + ": "
              + (error ? error.message()
                       : "this directory is left over from an interrupted "
                         "restore: remove it"));
  // Restrict access to the owner, to protect messages and password hashes.
  fs::permissions(part, fs::perms::owner_all, error);
  try {
    builder.write(part);
    files::sync_path(part);
    fs::rename(part, to);
    files::sync_path(to / "..");
  } catch (const std::exception&) {
    fs::remove_all(part, error);
    throw;
  }
  request.progress(
    "warning: access that was revoked after this copy was made works again: "
    "disabled users, revoked API keys and webhooks, old passwords, and "
    "sessions that were logged out. Before clients connect, check `caucus "
    "admin key list`, and repeat these changes from the audit log. `caucus "
    "admin token-key rotate --now` logs out all users");
}

expected<void> restore(const std::vector<std::filesystem::path>& from,
                       const std::filesystem::path& to,
                       const restore_progress& progress,
                       const std::vector<remove_user>& erasures) {
  try {
    recover(
      {.backups = from, .erasures = erasures, .to = to, .progress = progress});
    return {};
  } catch (const std::exception& why) {
    return unexpected{why.what()};
  }
}

} // namespace caucus::node
