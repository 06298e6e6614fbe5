// Opens and closes the node's RocksDB instance and the stores built on it.
#include "storage/rocks/database.hpp"

#include "model/limits.hpp"
#include "model/limits/memory.hpp"
#include "storage/format/keys.hpp"
#include "storage/format/records.hpp"
#include "storage/rocks/bulk_load.hpp"
#include "storage/rocks/directory_lock.hpp"
#include "storage/rocks/file_guard.hpp"
#include "storage/rocks/file_rewrite.hpp"
#include "storage/rocks/manifest_file.hpp"
#include "storage/rocks/manifest_mark.hpp"
#include "storage/rocks/open_files.hpp"
#include "storage/rocks/rocks_handles.hpp"
#include "storage/rocks/shard_table.hpp"
#include "storage/rocks/stale_list.hpp"
#include "storage/rocks/sync_mark.hpp"
#include "storage/rocks/verification.hpp"
#include "storage/rocks/wal_order.hpp"
#include "support/codec.hpp"
#include "support/metric.hpp"
#include "support/text.hpp"

#include <rocksdb/cache.h>
#include <rocksdb/compaction_filter.h>
#include <rocksdb/db.h>
#include <rocksdb/env.h>
#include <rocksdb/listener.h>
#include <rocksdb/write_batch.h>

#include <algorithm>
#include <chrono>
#include <stdexcept>
#include <system_error>
#include <utility>
#include <vector>

namespace caucus::storage {

namespace {

bool empty(const rocks_handles& handles, rocksdb::ColumnFamilyHandle* table) {
  std::unique_ptr<rocksdb::Iterator> at{handles.db->NewIterator({}, table)};
  at->SeekToFirst();
  return !at->Valid() && at->status().ok();
}

bool has_data_file(const std::string& rocks_dir, rocksdb::Env& env) {
  std::vector<std::string> names;
  if (!env.GetChildren(rocks_dir, &names).ok())
    return false; // the directory does not exist yet
  return std::ranges::any_of(names, [](const std::string& name) {
    return name.ends_with(".sst") || name.ends_with(".log");
  });
}

bool known(const std::string& column_family) {
  return column_family == rocksdb::kDefaultColumnFamilyName
         || column_family == "raft" || column_family == "data"
         || column_family == "node";
}

/// Thrown if a data directory cannot be opened. `database::open` catches it.
using rejection = std::runtime_error;

/// The data directory may be intact, but belongs to another Caucus version.
struct wrong_version : rejection {
  explicit wrong_version(const std::string& why) : rejection{why} {}
};

struct damaged_directory : rejection {
  explicit damaged_directory(const std::string& why)
    : rejection{"is damaged: " + why + ". " + std::string{damage_advice}},
      cause(why) {}

  std::string cause;
};

[[noreturn]] void reject_damaged(const std::string& why) {
  throw damaged_directory{why};
}

void lock_or_throw(directory_lock& lock, const std::filesystem::path& dir) {
  const auto locked = lock.take(dir);
  if (locked)
    return;
  const auto& [is_held, detail] = locked.error();
  if (is_held)
    throw rejection{"is in use by another node (process " + detail + ")"};
  throw rejection{"cannot be written: " + detail};
}

/// Throws if `status` is an error. Call this only once the data directory is
/// locked and known to be writable, so that most errors indicate corruption.
void reject_if(const rocksdb::Status& status) {
  if (status.ok())
    return;
  const auto text = status.ToString();
  if (status.IsNoSpace())
    throw rejection{"no space left on the disk"};
  // We hold the data directory lock, so only an external RocksDB tool can be
  // holding RocksDB's own lock.
  if (status.IsIOError() && text.find("lock") != std::string::npos)
    throw rejection{"is in use by another process: " + text};
  if (status.IsIOError() && !status.IsPathNotFound())
    throw rejection{"cannot be used: " + text};
  reject_damaged(text);
}

/// Checks an existing database before RocksDB opens it. Rejects column families
/// from a newer version, and a missing CURRENT file, which would make RocksDB
/// create a new database in the directory.
void check_files(const std::string& rocks_dir, rocksdb::Env& env) {
  if (!env.FileExists(rocks_dir + "/CURRENT").ok()) {
    if (has_data_file(rocks_dir, env))
      reject_damaged("it has data but no CURRENT file");
    return;
  }
  rocksdb::DBOptions options;
  options.env = &env;
  std::vector<std::string> names;
  reject_if(rocksdb::DB::ListColumnFamilies(options, rocks_dir, &names));
  if (!std::ranges::all_of(names, known))
    throw wrong_version{"was written by a newer Caucus (unknown tables)"};
}

/// Reads a node metadata value, whose format is the same in all versions.
/// Returns nullopt if the key does not exist.
std::optional<std::string> read_fact(const rocks_handles& handles,
                                     const std::string& key,
                                     const std::string& name) {
  std::string value;
  const auto status = handles.db->Get({}, handles.node, key, &value);
  if (status.IsNotFound())
    return std::nullopt;
  reject_if(status);
  auto fact = decode_fact(value);
  if (!fact)
    throw rejection{"is damaged: its " + name + " cannot be read"};
  return fact;
}

/// Throws if the data directory is incompatible with this binary. Returns false
/// if it has no schema version yet.
bool check_versions(const rocks_handles& handles) {
  const auto schema = read_fact(handles, schema_key(), "schema version");
  if (!schema)
    return false;
  if (leading_number(*schema) > leading_number(schema_version))
    throw wrong_version{"was written by a newer Caucus (schema " + *schema
                        + ", this binary supports "
                        + std::string{schema_version} + ")"};
  if (*schema != schema_version)
    throw wrong_version{
      "was written by an older Caucus (schema " + *schema + "): "
      + (*schema == "4" || *schema == "6"
           ? "stop all nodes, and run `caucus admin convert --from "
             "THIS_DIRECTORY --data NEW_DIRECTORY`"
           : "only the development build that wrote it can read it. Keep the "
             "directory, and give this binary another one")};
  const auto number = [&handles](std::string_view name) {
    return leading_number(
      read_fact(handles, fact_key(name), std::string{name}).value_or(""));
  };
  const cluster_format format{
    static_cast<version_number>(number(setting_cluster_version)),
    static_cast<std::uint16_t>(number(setting_shards))};
  if (const auto compatible = check_compatibility(this_program(), format);
      !compatible)
    throw wrong_version{"this binary " + compatible.error()};
  return true;
}

/// Opens only the node metadata, read-only. This is fast and modifies no file.
void open_facts(const std::string& rocks_dir, rocks_handles& handles) {
  rocksdb::DBOptions options;
  options.max_open_files = 32;
  const std::vector<rocksdb::ColumnFamilyDescriptor> named{
    {rocksdb::kDefaultColumnFamilyName, {}}, {"node", {}}};
  std::vector<rocksdb::ColumnFamilyHandle*> opened;
  reject_if(rocksdb::DB::OpenForReadOnly(options, rocks_dir, named, &opened,
                                         &handles.db));
  handles.db->DestroyColumnFamilyHandle(opened[0]).PermitUncheckedError();
  handles.node = opened[1];
}

/// Throws if WAL recovery would lose synced writes. Recovery deletes the WAL
/// files, including intact records after a corrupt one, so this check runs
/// first and opens the database read-only.
void check_synced(const rocksdb::DBOptions& options,
                  const family_options& families,
                  const std::string& rocks_dir) {
  const auto synced = sync_mark{}.open(rocks_dir);
  rocks_handles found;
  if (synced == 0
      || !open_rocks(options, rocks_dir, families, found, true).ok())
    return; // the real open will report any error
  if (const auto last = found.db->GetLatestSequenceNumber(); last < synced)
    reject_damaged("the disk has lost the last " + std::to_string(synced - last)
                   + " changes that it had reported as synced");
}

/// Records the corruption that RocksDB's background threads find.
class corruption_listener final : public rocksdb::EventListener {
public:
  explicit corruption_listener(corruption_record& record) : record_(record) {}

  void OnBackgroundError(rocksdb::BackgroundErrorReason reason,
                         rocksdb::Status* error) override {
    if (!error->IsCorruption() && !error->IsPathNotFound())
      return;
    (void)record_.check(read_status_of(*error));
    // A failed compaction changes nothing, and RocksDB retries it. If the error
    // remained, all writes would fail, and the node would exit soon after each
    // restart.
    if (reason == rocksdb::BackgroundErrorReason::kCompaction)
      *error = rocksdb::Status::OK();
  }

private:
  corruption_record& record_;
};

void open_stores(const database_options& options, rocksdb::Env* env,
                 bool on_disk, const rocksdb::CompactionFilter* filter,
                 rocks_handles& handles) {
  auto rocks_dir = (options.dir / "db").string();
  env->CreateDirIfMissing(options.dir.string()).PermitUncheckedError();
  check_files(rocks_dir, *env);
  std::shared_ptr<rocksdb::Cache> cache;
  if (options.block_cache_bytes > 0)
    cache = rocksdb::NewLRUCache(options.block_cache_bytes);
  const auto families
    = rocks_family_options(cache, filter, options.cache_percent);
  auto how = rocks_db_options(env, options.open_files_max);
  // Before RocksDB 8.7, a failed flush deletes the output of a concurrent one.
  how.max_background_flushes = 1;
  how.max_background_compactions
    = static_cast<int>(options.background_jobs) - 1;
  how.max_manifest_file_size = manifest_bytes_max(*env, rocks_dir);
  if (options.read_only) // in read-only mode, RocksDB aborts on background work
    how.avoid_unnecessary_blocking_io = false;
  if (on_disk) {
    if (const auto status = check_manifest_mark(rocks_dir); !status)
      reject_damaged(status.error().message);
    check_synced(how, families, rocks_dir);
  }
  const bool marks_manifest = on_disk && !options.read_only;
  how.listeners = {std::make_shared<corruption_listener>(handles.corruption)};
  if (marks_manifest)
    how.listeners.push_back(make_manifest_marker());
  reject_if(open_rocks(how, rocks_dir, families, handles, options.read_only));
  if (marks_manifest)
    mark_manifest(*handles.db);
  handles.cached_rows.set_capacity(limits::row_cache_bytes / 100
                                   * options.cache_percent);
}

/// Marks a new database with our schema version.
void check_schema(const rocks_handles& handles) {
  if (check_versions(handles))
    return;
  // A new database gets its schema version before any other row, so data
  // without a version means corruption.
  if (!empty(handles, handles.raft) || !empty(handles, handles.data))
    throw rejection{"is damaged: it has data but no schema version"};
  rocksdb::WriteOptions synced;
  synced.sync = true;
  reject_if(handles.db->Put(synced, handles.node, schema_key(),
                            encode_fact(schema_version)));
}

void recover_stale_lists(const rocks_handles& handles,
                         const shard_table& table) {
  rocksdb::WriteBatch batch;
  for (std::uint16_t i = 0; i < limits::shard_count; ++i)
    stale_list{handles, shard_id{i}}.recover(batch, table.applied(shard_id{i}));
  if (batch.Count() > 0)
    reject_if(handles.db->Write({}, &batch));
}

/// Stores the node's metadata in RocksDB.
class fact_store final : public node_store {
public:
  explicit fact_store(const rocks_handles& handles) : handles_(handles) {}

  std::optional<std::string> get(std::string_view key) override {
    std::string value;
    auto status = handles_.db->Get({}, handles_.node, fact_key(key), &value);
    if (status.IsNotFound())
      return std::nullopt;
    auto bytes = status.ok() ? decode_fact(value) : std::nullopt;
    if (!status.ok())
      fail_read(handles_, read_status_of(status).error());
    if (!bytes)
      fail_read(handles_, {"the node's metadata is damaged", true});
    return bytes;
  }

  io_status put(std::string_view key, std::string_view value) override {
    rocksdb::WriteOptions synced;
    synced.sync = true;
    return status_of(handles_.db->Put(synced, handles_.node, fact_key(key),
                                      encode_fact(value)));
  }

  io_status put_unsynced(std::string_view key,
                         std::string_view value) override {
    return status_of(
      handles_.db->Put({}, handles_.node, fact_key(key), encode_fact(value)));
  }

private:
  const rocks_handles& handles_;
};

/// A compaction filter that deletes expired idempotency keys (`cid`), with age
/// measured on the shard's `log_clock`. Replicas compact at different times but
/// stay consistent, because the state machine starts ignoring such rows much
/// earlier (`limits::dedupe_age_max`). Runs on RocksDB's background threads.
class dedupe_filter final : public rocksdb::CompactionFilter {
public:
  explicit dedupe_filter(const shard_table& table) : table_(table) {}

  const char* Name() const override { return "caucus.dedupe"; }

  bool Filter(int level, const rocksdb::Slice& key, const rocksdb::Slice& value,
              std::string*, bool*) const override {
    if (stale_row_filter().Filter(level, key, value, nullptr, nullptr))
      return true;
    if (table_of(key.ToStringView()) != data_table::dedupe)
      return false;
    dedupe_row row;
    if (!decode(value.ToStringView(), row))
      return false; // keep the row: the next read reports the corruption
    constexpr std::chrono::seconds age_max{limits::dedupe_disk_age_max};
    const auto shard = generation_of(key.ToStringView())->first;
    const std::int64_t now = table_.log_seconds(shard);
    return std::chrono::seconds{now - row.log_seconds} > age_max;
  }

private:
  const shard_table& table_;
};

} // namespace

io_status save_format(node_store& facts, const cluster_format& format) {
  const auto save = [&facts](std::string_view name, unsigned number) {
    const auto text = std::to_string(number);
    return facts.get(name) == text ? io_status{} : facts.put(name, text);
  };
  auto status = save(setting_shards, format.shards);
  return status ? save(setting_cluster_version, format.version) : status;
}

version_number load_cluster_version(node_store& facts) {
  const auto text = facts.get(setting_cluster_version);
  return text ? static_cast<version_number>(leading_number(*text))
              : this_program().highest;
}

scrub_state load_scrub_state(node_store& facts) {
  scrub_state state;
  return from_bytes(facts.get(fact_scrub).value_or(""), state) ? state
                                                               : scrub_state{};
}

expected<void> check_data_version(const std::filesystem::path& dir) {
  try {
    const auto rocks_dir = (dir / "db").string();
    check_files(rocks_dir, *rocksdb::Env::Default());
    rocks_handles handles;
    open_facts(rocks_dir, handles);
    (void)check_versions(handles);
  } catch (const wrong_version& why) {
    return unexpected{why.what()};
  } catch (const rejection&) {
    // The directory is new or corrupt. `database::open` handles both cases.
  }
  return {};
}

// -- opening and closing ------------------------------------------------------

struct database::parts {
  parts(std::size_t cache_percent, std::size_t appliers)
    : writer(handles, table, cache_percent, appliers) {}

  /// Throws `rejection` if the database cannot be opened.
  void open(const database_options& options, rocksdb::Env* env);

  directory_lock lock;
  sync_mark mark;
  std::unique_ptr<rocksdb::Env> memory;
  std::optional<open_files> files;
  std::unique_ptr<rocksdb::Env> ordered;
  std::unique_ptr<rocksdb::Env> protecting;
  shard_table table;
  const std::unique_ptr<rocksdb::CompactionFilter> filter
    = std::make_unique<dedupe_filter>(table);
  rocks_handles handles;
  log_store log{handles, table, mark};
  state_store state{handles, table};
  state_writer writer;
  // These members use `handles`, so they must be destroyed before it.
  snapshot_store snapshots{handles, table};
  purge_store purges{handles, table, state, snapshots};
  const std::unique_ptr<node_store> node
    = std::make_unique<fact_store>(handles);
  std::optional<file_guard> guard;
};

expected<std::unique_ptr<database>>
database::open(const database_options& options, rocksdb::Env* env) {
  try {
    auto opened
      = std::make_unique<parts>(options.cache_percent, options.appliers);
    try {
      opened->open(options, env);
    } catch (const damaged_directory& why) {
      (void)opened->handles.corruption.check(
        unexpected{io_error{why.cause, true}});
      throw;
    }
    return std::unique_ptr<database>{new database{std::move(opened)}};
  } catch (const std::exception& e) { // std::filesystem throws too
    auto text = "data directory " + options.dir.string() + ": " + e.what();
    // The repair advice applies to a node's own data directory, not to a
    // backup.
    if (options.read_only && text.ends_with(damage_advice))
      text.resize(text.size() - damage_advice.size() - 1);
    // The text must be one line, even if RocksDB's message has several.
    std::replace(text.begin(), text.end(), '\n', ' ');
    return unexpected{std::move(text)};
  }
}

void database::parts::open(const database_options& options, rocksdb::Env* env) {
  const auto& dir = options.dir;
  const bool on_disk = env == nullptr && !options.in_memory;
  if (on_disk) {
    env = files.emplace(rocksdb::Env::Default()).env();
    // Check the version first, because even locking writes a file.
    if (const auto compatible = check_data_version(dir); !compatible)
      throw rejection{compatible.error()};
    if (!options.read_only || directory_lock::was_taken(dir))
      lock_or_throw(lock, dir);
    handles.corruption.open(dir / "db", !options.read_only);
  } else if (env == nullptr) {
    memory.reset(rocksdb::NewMemEnv(rocksdb::Env::Default()));
    env = memory.get();
    handles.in_memory = true;
  }
  ordered = with_wal_order(env);
  protecting = with_manifest_protection(ordered.get());
  open_stores(options, protecting.get(), on_disk, filter.get(), handles);
  if (on_disk && !options.read_only) {
    mark.open(dir / "db");
    lift_write_stalls(handles);
    handles.guard = &guard.emplace(handles, *files);
  }
  check_schema(handles);
  auto status = table.load(handles);
  if (status)
    status = snapshots.find_leftovers();
  if (status && !options.read_only)
    status = delete_bulk_load_file(handles);
  if (!status)
    reject_damaged(status.error().message);
  if (!options.read_only)
    recover_stale_lists(handles, table);
}

database::database(std::unique_ptr<parts> opened) : parts_(std::move(opened)) {}
database::~database() = default;

log_store& database::log() {
  return parts_->log;
}

state_writer& database::writer() {
  return parts_->writer;
}

state_store& database::state() {
  return parts_->state;
}

snapshot_store& database::snapshots() {
  return parts_->snapshots;
}

purge_store& database::purges() {
  return parts_->purges;
}

node_store& database::node() {
  return *parts_->node;
}

const rocks_handles& database::handles() const noexcept {
  return parts_->handles;
}

io_status database::verify_tables() {
  for (const auto& file : list_table_files(handles(), 0))
    if (auto status = verify_table_file(handles(), file); !status)
      return status;
  return verify_manifest(handles());
}

// -- metrics ------------------------------------------------------------------

std::uint64_t database::unflushed_bytes() {
  std::uint64_t sum = 0;
  std::uint64_t value = 0;
  for (auto* family : {handles().raft, handles().data, handles().node})
    if (handles().db->GetIntProperty(
          family, rocksdb::DB::Properties::kCurSizeAllMemTables, &value))
      sum += value;
  return sum;
}

std::string database::sizes() {
  using properties = rocksdb::DB::Properties;
  struct gauge {
    const char* name;
    const char* help;
    const std::string& property;
  };
  const gauge per_family[]
    = {{"caucus_rocksdb_sst_bytes", "Bytes in SST files",
        properties::kTotalSstFilesSize},
       {"caucus_rocksdb_memtable_bytes", "Bytes in memtables",
        properties::kCurSizeAllMemTables},
       {"caucus_rocksdb_keys", "Estimated number of rows",
        properties::kEstimateNumKeys},
       {"caucus_rocksdb_pending_compaction_bytes",
        "Estimated bytes that compaction must rewrite",
        properties::kEstimatePendingCompactionBytes}};
  auto* db = handles().db;
  std::vector<metric> found;
  std::uint64_t value = 0;
  for (const auto& [name, help, property] : per_family)
    for (auto* family : {handles().raft, handles().data, handles().node})
      if (db->GetIntProperty(family, property, &value))
        found.push_back(
          {name, help, value, "{family=\"" + family->GetName() + "\"}"});
  // The column families `raft` and `data` share one block cache, so count it
  // only once.
  if (db->GetIntProperty(handles().data, properties::kBlockCacheUsage, &value))
    found.push_back(
      {"caucus_rocksdb_block_cache_bytes", "Bytes in the block cache", value});
  std::string out;
  append_numbers(out, found);
  return out;
}

std::string database::counters() {
  std::string out;
  const auto& counts = parts_->snapshots.counts();
  const auto& rows = parts_->handles.counts;
  append_numbers(
    out,
    {{"caucus_rows_read_total", "Database rows read.", rows.rows_read},
     {"caucus_row_bytes_read_total", "Bytes of database rows read.",
      rows.bytes_read},
     {"caucus_row_cache_hits_total",
      "Rows served from the row cache instead of the database.",
      rows.cache_hits},
     {"caucus_rows_written_total", "Database rows written or deleted.",
      rows.rows_written},
     {"caucus_row_bytes_written_total",
      "Bytes of database rows written or deleted.", rows.bytes_written},
     {"caucus_snapshots_begun_total",
      "Incoming snapshot transfers started, including restarts.", counts.begun},
     {"caucus_snapshot_chunks_sent_total",
      "Snapshot chunks sent to other nodes.", counts.chunks_read},
     {"caucus_snapshot_chunks_received_total",
      "Snapshot chunks received from other nodes.", counts.chunks_staged}});
  return out;
}

} // namespace caucus::storage
