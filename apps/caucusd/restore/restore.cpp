// Builds a new cluster's data directory from surviving nodes and backups.
#include "apps/caucusd/restore/restore.hpp"

#include "apps/caucusd/clock.hpp"
#include "apps/caucusd/data_directory/identity.hpp"
#include "apps/caucusd/restore/copy_groups.hpp"
#include "apps/caucusd/restore/later_revocations.hpp"
#include "apps/caucusd/restore/offline_sizing.hpp"
#include "apps/caucusd/restore/replay_erasures.hpp"
#include "apps/caucusd/restore/restore_plan.hpp"
#include "apps/caucusd/restore/restored_control.hpp"
#include "apps/caucusd/restore/salvage.hpp"
#include "apps/caucusd/restore/signing_key.hpp"
#include "auth/token.hpp"
#include "cluster/raft/configuration.hpp"
#include "model/limits.hpp"
#include "model/snowflake.hpp"
#include "storage/audit/audit_store.hpp"
#include "storage/backup/former_destinations.hpp"
#include "storage/backup/lineage.hpp"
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
#include <map>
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

/// Creates `dir`, which only its owner may read, because it will hold messages
/// and password hashes.
void create_work_directory(const fs::path& dir) {
  std::error_code error;
  if (!fs::create_directory(dir, error))
    stop_with(dir.string() + ": "
              + (error ? error.message()
                       : "this directory is left over from an interrupted "
                         "restore: remove it"));
  fs::permissions(dir, fs::perms::owner_all, error);
}

fs::path target_of(const recovery& request) {
  return request.to.has_filename() ? request.to : request.to.parent_path();
}

/// Reads the surviving nodes, and keeps repaired copies of the corrupt ones.
class survivor_reader {
public:
  explicit survivor_reader(const recovery& request) : request_(request) {}
  survivor_reader(const survivor_reader&) = delete;
  survivor_reader& operator=(const survivor_reader&) = delete;
  ~survivor_reader() {
    std::error_code ignored;
    if (copies_ > 0)
      fs::remove_all(scratch_, ignored);
  }

  std::vector<source_store> read_all() {
    std::vector<source_store> sources;
    for (const auto& dir : request_.survivors) {
      check_survivor(dir);
      if (passes_store_checks(dir))
        sources.push_back(read_source(dir, true));
      else if (auto source = read_corrupt(dir))
        sources.push_back(std::move(*source));
    }
    return sources;
  }

  std::vector<fs::path> unreadable;

private:
  std::optional<source_store> read_corrupt(const fs::path& dir) {
    stop_on_error(storage::check_data_version(dir), directory_label(dir));
    storage::directory_lock lock;
    if (const auto locked = lock.take(dir); !locked)
      stop_with(directory_label(dir)
                + (locked.error().is_held
                     ? "is in use by another node (process "
                         + locked.error().detail + ")"
                     : "cannot be written: " + locked.error().detail));
    request_.progress(dir.string() + " is damaged: copying what is readable");
    if (copies_ == 0)
      create_work_directory(scratch_);
    try {
      return read_corrupt_source(dir, scratch_ / std::to_string(++copies_));
    } catch (const std::runtime_error& why) {
      request_.progress(dir.string() + " cannot be read: " + why.what());
      unreadable.push_back(dir);
      return std::nullopt;
    }
  }

  const recovery& request_;
  const fs::path scratch_ = target_of(request_).string() + ".salvaged";
  unsigned copies_ = 0;
};

restore_plan plan_restore(const recovery& request, survivor_reader& survivors) {
  auto sources = survivors.read_all();
  for (const auto& dir :
       find_backup_copies(request.backups, request.progress)) {
    sources.push_back(read_source(dir, false));
    if (request.origin && dir == request.backups.front())
      for (const auto shard : request.origin->losses.patched)
        sources.back().replicas.at(shard.value()).damage.losses
          = {shard_label(shard.value()) + "what is damaged in the backup"};
  }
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

restored_counts count_contents(storage::offline_store& store) {
  using storage::data_table;
  restored_counts counts;
  store.scan<data_table::user>([&](const auto&, const user_row& user) {
    counts.users += user.removal ? 0 : 1;
  });
  std::map<std::string, message_seq> first_seqs;
  store.scan<data_table::conversation>(
    [&](const auto& key, const conversation_row& conv) {
      first_seqs[key.first] = conv.first_seq;
      check_growth(first_seqs);
    });
  counts.conversations = first_seqs.size();
  // A background job may still be removing a deleted conversation's messages.
  store.scan<data_table::message>(
    [&](const auto& key, const conv_entry& entry) {
      if (const auto conv = first_seqs.find(key.first);
          conv != first_seqs.end() && entry.as<message_entry>() != nullptr
          && storage::last_number_of(key.second) >= conv->second.value())
        ++counts.messages;
    });
  return counts;
}

std::string describe_doubt(cluster_id cluster, bool is_own,
                           const std::set<user_id>& users) {
  const auto id = backups::cluster_text(cluster);
  auto text = "cluster " + id + (is_own ? ", or a copy of its data," : "")
              + " has deleted these accounts:";
  for (const auto& user : users)
    text.append("\n  ").append(user.value());
  return text
         + (is_own ? "\nIf it was the cluster itself"
                   : "\nIf it replaced the cluster that you are restoring")
         + ", add --erasures-of " + id + ". If it was a test"
         + (is_own ? "" : " or is unrelated") + ", add --ignore-erasures-of "
         + id;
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
    if (keys_.empty())
      text += "No surviving node has token.key: all users must log in again\n";
    return text;
  }

  [[nodiscard]] bool has_all_changes() const {
    return !request_.survivors.empty() && plan_.is_complete()
           && losses_.empty();
  }

  /// Populates the empty directory `dir`, and syncs it to disk.
  restored_counts write(const fs::path& dir) {
    if (plan_.source_of(control_shard) == nullptr)
      request_.progress("no restore source contains the webhooks");
    copy_shards(dir);
    const auto db = open(dir);
    storage::offline_store store{*db};
    for (const auto& later : request_.later_backups)
      repeat_revocations(*open(later.directory, true), later, store, control_,
                         request_);
    const auto key = request_.is_store_only ? signing_key_copies::choice{}
                                            : keys_.choose(store, control_);
    if (!key.key.empty())
      stop_on_error(auth::store_secret(token_key_file(dir), key.key));
    storage::reconcile_shards(store, now_ms());
    const auto high_water_mark_ms = repeat_removals(store);
    reject_doubts(store.state());
    if (const auto& layout = control_.map.files; !layout.empty())
      stop_on_error(
        db->node().put(files::fact_unscanned_store, layout.back().id));
    write_files(dir, store);
    report_losses();
    record_lineage(key.is_whole);
    for (std::uint16_t i = 0; i < limits::shard_count; ++i) {
      const auto replica = make_replica_id(self_, random_number());
      store.start_group(shard_id{i}, replica,
                        replication::encode_configuration({{replica, true}}));
    }
    stop_on_error(begin_raft_groups(db->log(), self_)); // the control group
    write_control(control_, *db);
    stop_on_error(db->log().sync());
    write_facts(db->node(), high_water_mark_ms);
    return count_contents(store);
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
    if (!row || row->is_released())
      return false;
    return source.is_survivor
             ? is_intact_upload(source.dir, name)
             : !has_shared_store() || plan_.source_of(shard_of(*id)) == &source;
  }

  [[nodiscard]] bool has_shared_store() const {
    return has_file_store() && !control_.map.files.back().is_local();
  }

  [[nodiscard]] bool is_intact_upload(const fs::path& dir,
                                      const std::string& name) const {
    const auto path = dir / files::local_directory / name;
    if (const auto file = files::measure_file(path);
        file && name.starts_with(file->sha256))
      return true;
    request_.progress(path.string() + " is damaged");
    return false;
  }

  void find_lost_uploads(const fs::path& dir,
                         const storage::offline_store& store) {
    store.scan<storage::data_table::file>(
      [&](const auto&, const file_row& file) {
        if (file.state != file_state::begun && !file.is_released()
            && !fs::exists(dir / files::local_directory
                           / object_name(file.id, file.sha256)))
          push_checked(losses_,
                       "the uploaded file of " + backups::describe_use(file));
      });
  }

  [[nodiscard]] bool supplies_shard(const source_store& source) const {
    for (std::uint16_t i = 0; i < limits::shard_count; ++i)
      if (plan_.source_of(shard_id{i}) == &source)
        return true;
    return false;
  }

  void write_files(const fs::path& dir, storage::offline_store& store) {
    auto& tables = store.state();
    auto& layout = control_.map.files;
    if (request_.is_store_only)
      return;
    const bool keeps_store = has_file_store();
    std::vector<files::upload_source> directories;
    std::vector<source_store> unreadable;
    for (const auto& survivor : survivors_.unreadable)
      unreadable.push_back({survivor, true});
    for (const auto* sources : {&plan_.sources(), &std::as_const(unreadable)})
      for (const auto& source : *sources)
        if (source.is_survivor || !has_shared_store() || supplies_shard(source))
          directories.push_back(
            {source.dir.string(), [&](const std::string& name) {
               return needs_upload(tables, source, name);
             }});
    const auto before = layout;
    const bool expects_all = keeps_store
                               ? before.size() == 1 && before.back().is_local()
                               : !request_.survivors.empty() && request_.origin
                                   && request_.origin->losses.lacks_uploads;
    if (const auto written
        = files::restore_files(directories, dir.string(), self_, layout);
        !written.ok())
      stop_with(written.problem);
    if (expects_all)
      find_lost_uploads(dir, store);
    if (keeps_store) {
      // Keep all buckets and shared directories, even those being migrated.
      const auto is_shared = std::not_fn(&store_row::is_local);
      std::erase_if(layout, is_shared);
      std::ranges::copy_if(before, std::back_inserter(layout), is_shared);
    }
    report_file_store(!before.empty());
  }

  void report_file_store(bool had_store) const {
    const auto& layout = control_.map.files;
    if (layout.empty() && had_store)
      request_.progress("no restore source contains the uploaded files");
    else if (!layout.empty() && !layout.back().is_local())
      request_.progress(
        "the new cluster has read-only access to the files in "
        + layout.back().access.url
        + ", until you run `caucus admin files move --take-over`");
  }

  void copy_shards(const fs::path& dir) {
    constexpr std::size_t shards_per_line = 8;
    const auto db = open(dir);
    stop_on_error(storage::save_format(db->node(), control_.map.format));
    storage::repair_report repairs;
    std::size_t done = 0;
    copy_groups(
      plan_, shard_id{0}, shard_id{limits::shard_count - 1}, *db, repairs, [&] {
        if (++done % shards_per_line == 0)
          request_.progress(std::to_string(done) + " of "
                            + std::to_string(limits::shard_count) + " shards");
      });
    std::ranges::move(repairs.gone, std::back_inserter(losses_));
  }

  /// Throws if damage has lost anything, unless the request accepts that.
  void report_losses() {
    std::ranges::copy(control_.losses, std::back_inserter(losses_));
    if (!plan_.is_complete())
      for (const auto& dir : survivors_.unreadable)
        losses_.push_back("possibly changes that only " + dir.string()
                          + " has");
    if (request_.origin && !request_.survivors.empty())
      for (const auto shard : request_.origin->losses.outdated)
        if (const auto* source = plan_.log_source_of(shard);
            source != nullptr && !source->is_survivor)
          losses_.push_back(shard_label(shard.value())
                            + "what is damaged in the backup");
    for (const auto& line : losses_)
      request_.progress("lost: " + line);
    if (!losses_.empty() && !request_.gives_up_shards)
      stop_with("no source has an intact copy of what is listed above. Add "
                "another --survivor, or backups with --from. If you have no "
                "more, --give-up-shards accepts these losses");
  }

  void record_lineage(bool has_signing_key) {
    const auto& origin = request_.origin;
    control_.lineage = backups::extend_lineage(
      control_.lineage,
      {.cluster = plan_.sources().front().owner.cluster,
       .backup = origin ? origin->name : "",
       .restored_ms = began_ms_,
       // A recovery does not check the uploads in a surviving bucket.
       .is_whole = origin && origin->is_complete && origin->losses.empty()
                   && request_.survivors.empty() && has_signing_key,
       .destinations = list_destinations()});
  }

  /// Where the new cluster must report its account deletions too.
  [[nodiscard]] std::vector<std::string> list_destinations() const {
    std::set<std::string> urls;
    if (const auto& origin = request_.origin)
      urls.insert(origin->destinations.begin(), origin->destinations.end());
    for (const auto& source : plan_.sources())
      if (source.is_survivor)
        for (const auto& used :
             backups::decode_destinations(open(source.database, true)
                                            ->node()
                                            .get(backups::fact_destinations)
                                            .value_or("")))
          urls.insert(used.url);
    return {urls.begin(), urls.end()};
  }

  /// Throws if a doubtful deletion names an account that is still here.
  void reject_doubts(storage::state_store& tables) const {
    if (request_.doubts == nullptr)
      return;
    for (const auto& [cluster, erasures] : *request_.doubts) {
      std::set<user_id> users;
      for (const auto& erasure : erasures)
        if (const auto account = tables.user(erasure.user);
            account
            && (!account->removal || account->removal->mode < erasure.mode))
          users.insert(erasure.user);
      if (!users.empty())
        stop_with(describe_doubt(
          cluster, cluster == plan_.sources().front().owner.cluster, users));
    }
  }

  /// Replays account deletions. Returns a timestamp above those in the message
  /// ids of all restore sources.
  unix_ms repeat_removals(storage::offline_store& store) const {
    const auto high_water_mark_ms
      = std::ranges::max_element(plan_.sources(), {},
                                 &source_store::high_water_mark_ms)
          ->high_water_mark_ms;
    // The data may have account deletions that the supplied list lacks.
    auto removals = request_.survivors.empty() && !request_.origin
                      ? std::vector<remove_user>{}
                      : storage::find_removals(store, now_ms());
    for (auto erasure : request_.erasures) {
      // If the restored data already has this account deletion, replay it as if
      // the user had requested it. That variant keeps open abuse reports, which
      // are evidence.
      const auto account = store.state().user(erasure.user);
      erasure.by_self
        = account && account->removal && account->removal->mode >= erasure.mode;
      // The account keeps its first deletion time. A feed event with that old
      // time could make a search by time skip the events before it.
      if (account && account->removal)
        erasure.now_ms = now_ms();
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
    stop_on_error(facts.put(backups::setting_lineage, control_.lineage));
    stop_on_error(
      save_identity(facts, {self_, cluster_id{random_number()}, {}}));
  }

  const recovery& request_;
  const unix_ms began_ms_ = now_ms();
  survivor_reader survivors_{request_};
  const restore_plan plan_ = plan_restore(request_, survivors_);
  const node_id self_ = *plan_.sources().front().owner.node;
  const signing_key_copies keys_{request_};
  std::vector<std::string> losses_ = plan_.list_losses();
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
  const auto db
    = storage::database::open(fit_to_memory({.dir = dir, .read_only = true}));
  // `recover` reports why a database does not open.
  if (db)
    (void)storage::try_reads(
      [&] { (void)load_identity((*db)->node(), owner); });
  return owner.cluster;
}

restored_counts recover(const recovery& request) {
  directory_builder builder{request};
  const auto to = target_of(request);
  const auto part = to.string() + ".part";
  std::error_code error;
  if (fs::exists(to, error))
    stop_with(to.string()
              + ": this directory already exists; choose a new path");
  if (request.confirm)
    request.confirm(builder.describe());
  create_work_directory(part);
  restored_counts counts;
  try {
    counts = builder.write(part);
    for (const auto& survivor : request.survivors)
      for (const auto& why : storage::copy_audit_directory(survivor, part))
        request.progress("warning: audit records were not copied: " + why);
    files::sync_path(part);
    fs::rename(part, to);
    files::sync_path(to / "..");
  } catch (const std::exception&) {
    fs::remove_all(part, error);
    throw;
  }
  const std::string lead
    = builder.has_all_changes()
        ? "no revocation is lost, unless these data directories are older "
          "copies. "
          "In that case, access that was revoked since then"
        : "warning: access that was revoked after the newest copy";
  request.progress(
    lead
    + " works again: "
      "disabled users, revoked API keys and webhooks, old passwords, and "
      "sessions that were logged out. Before clients connect, check `caucus "
      "admin key list`, and repeat these changes from the old cluster's audit "
      "log. `caucus "
      "admin token-key rotate --now` logs out all users");
  return counts;
}

} // namespace caucus::node
