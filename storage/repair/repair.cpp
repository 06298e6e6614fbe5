// Builds a working database from the intact parts of a corrupt one.
#include "storage/repair/repair.hpp"

#include "model/limits.hpp"
#include "storage/format/keys.hpp"
#include "storage/format/records.hpp"
#include "storage/repair/repair_steps.hpp"
#include "storage/rocks/database.hpp"
#include "storage/rocks/manifest_mark.hpp"
#include "storage/rocks/stale_list.hpp"
#include "storage/rocks/stop_on_error.hpp"
#include "storage/rocks/sync_mark.hpp"
#include "support/bytes.hpp"

#include <rocksdb/db.h>
#include <rocksdb/table.h>
#include <rocksdb/wal_filter.h>
#include <rocksdb/write_batch.h>

#include <algorithm>
#include <exception>
#include <fstream>
#include <functional>
#include <memory>
#include <optional>
#include <system_error>
#include <utility>

namespace caucus::storage {

namespace {

namespace fs = std::filesystem;

constexpr int halvings_max = 12; // bisection depth between two corrupt blocks

/// A key about halfway between two others.
std::string between(const std::string& low, const std::string& high) {
  const auto same = static_cast<std::size_t>(
    std::mismatch(low.begin(), low.end(), high.begin(), high.end()).first
    - low.begin());
  const auto number = [same](const std::string& key) {
    auto bytes = key.substr(std::min(same, key.size()), 8);
    bytes.resize(8);
    return last_number_of(bytes);
  };
  const auto a = number(low);
  const auto middle = a + (number(high) - a) / 2;
  auto out = low.substr(0, same);
  append_big_endian(out, middle, 8);
  return out;
}

/// Reads all readable rows of a column family. An iterator stops at a corrupt
/// block, so this also reads backwards from the end, and bisects the remainder.
struct salvage {
  rocksdb::DB& db;
  rocksdb::ColumnFamilyHandle* family;
  std::function<void(const rocksdb::Slice& key, const rocksdb::Slice& value)>
    take;
  /// Called with the readable keys on both sides of an unreadable range. An
  /// empty key means the start or end of the column family.
  using loss_taker
    = std::function<void(const std::string& after, const std::string& before)>;
  loss_taker lose;

  /// Reads the rows in [low, high). `after` and `before` are the readable rows
  /// around this range.
  void read(const std::string& low, const std::string& high, int halvings,
            std::string after = {}, std::string before = {}) const {
    const rocksdb::Slice end{high};
    rocksdb::ReadOptions options;
    options.fill_cache = false;
    options.iterate_upper_bound = &end;
    std::unique_ptr<rocksdb::Iterator> row{db.NewIterator(options, family)};
    auto last = low;
    for (row->Seek(low); row->Valid(); row->Next()) {
      take(row->key(), row->value());
      after = last = row->key().ToString();
    }
    if (row->status().ok())
      return;
    row.reset(db.NewIterator(options, family)); // iterator errors are sticky
    auto first = high;
    for (row->SeekToLast(); row->Valid() && row->key().compare(last) > 0;
         row->Prev()) {
      take(row->key(), row->value());
      before = first = row->key().ToString();
    }
    const auto middle = between(last, first);
    if (halvings == 0 || middle <= last || middle >= first)
      return lose(after, before);
    // `last` was already read, so the lower half starts right after it.
    read(last + '\0', middle, halvings - 1, after, before);
    read(middle, first, halvings - 1, after, before);
  }
};

/// Makes RocksDB skip its WAL records, which `read_rocks_logs` reads instead.
class log_ignorer final : public rocksdb::WalFilter {
public:
  const char* Name() const override { return "caucus.repair"; }

  void ColumnFamilyLogNumberMap(
    const std::map<std::uint32_t, std::uint64_t>& found,
    const std::map<std::string, std::uint32_t>&) override {
    first = found;
  }

  WalProcessingOption LogRecordFound(unsigned long long, const std::string&,
                                     const rocksdb::WriteBatch&,
                                     rocksdb::WriteBatch*, bool*) override {
    return WalProcessingOption::kIgnoreCurrentRecord;
  }

  first_logs first;
};

/// Hard-links the SST files, which are immutable, and copies all other files.
void copy_files(const fs::path& from, const fs::path& to) {
  fs::remove_all(to);
  fs::create_directories(to);
  for (const auto& file : fs::directory_iterator{from}) {
    const auto name = file.path().filename();
    if (!file.is_regular_file() || name == "LOCK"
        || name == sync_mark::file_name)
      continue;
    std::error_code error;
    if (name.extension() == ".sst")
      fs::create_hard_link(file.path(), to / name, error);
    if (name.extension() != ".sst" || error)
      fs::copy_file(file.path(), to / name);
  }
}

void add_once(std::vector<std::string>& lines, std::string line) {
  if (lines.empty() || lines.back() != line)
    lines.push_back(std::move(line));
}

std::uint16_t shard_in(const std::string& key) {
  return last_small_of(key.substr(0, 2));
}

/// Describes a database key for the repair report: its shard and, for a `data`
/// key, its table.
std::string location_of(const std::string& key, bool of_data) {
  const auto shard = "shard " + std::to_string(shard_in(key));
  const auto table = of_data ? table_of(key) : std::nullopt;
  return table
           ? shard + " table " + std::to_string(static_cast<unsigned>(*table))
           : shard;
}

std::string lost_rows(const std::string& after, const std::string& before,
                      bool of_data) {
  return std::string{of_data ? "rows of a damaged table" : "Raft log rows"}
         + ", between "
         + (after.empty() ? "the beginning" : location_of(after, of_data))
         + " and "
         + (before.empty() ? "the end" : location_of(before, of_data));
}

/// Copies the readable rows to a new database, and repairs them there. The
/// corrupt database is opened only through a copy of its files.
class repairer {
public:
  repairer(const fs::path& from, const fs::path& to)
    : from_(from / "db"), to_(to), copy_(to / "damaged") {}

  void run(repair_report& report) {
    copy_files(from_, copy_);
    // Read the WAL first, because opening the database deletes it.
    const auto logged = read_rocks_logs(copy_);
    stop_on_error(status_of(open_damaged(report)));
    find_lost_end(std::max(logged.empty() ? 0 : logged.back().end,
                           old_.db->GetLatestSequenceNumber() + 1),
                  report);
    const auto opened = database::open({.dir = to_}).value();
    const auto& fresh = opened->handles();
    copy_rows(fresh, report);
    old_.close();
    fs::remove_all(copy_);
    replay_rocks_logs(fresh, logged, filter_.first, report);
    repair_schema(fresh);
    rebuild(fresh, report);
    repair_logs(fresh, report);
    repair_tables(fresh, report);
    rocksdb::WriteBatch batch;
    for (std::uint16_t i = 0; i < limits::shard_count; ++i)
      stale_list{fresh, shard_id{i}}.mark_incomplete(batch);
    stop_on_error(status_of(fresh.db->Write({}, &batch)));
    stop_on_error(
      status_of(fresh.db->Flush({}, {fresh.raft, fresh.data, fresh.node})));
  }

private:
  rocksdb::Status open_damaged(repair_report& report) {
    auto options = rocks_db_options(rocksdb::Env::Default(), 128);
    options.wal_recovery_mode
      = rocksdb::WALRecoveryMode::kSkipAnyCorruptedRecords;
    options.wal_filter = &filter_;
    options.create_if_missing = false; // never open a new, empty database
    // Without Bloom filters, and with index blocks loaded through the cache,
    // the database opens even if some filter or index blocks are corrupt.
    rocksdb::BlockBasedTableOptions table;
    table.cache_index_and_filter_blocks = true;
    rocksdb::ColumnFamilyOptions family;
    family.table_factory.reset(rocksdb::NewBlockBasedTableFactory(table));
    family.disable_auto_compactions = true; // they would fail on corrupt blocks
    const family_options families{family, family, family};
    const auto open
      = [&] { return open_rocks(options, copy_.string(), families, old_); };
    const auto manifest = check_manifest_mark(from_);
    const auto first_try
      = manifest ? open()
                 : rocksdb::Status::Corruption(manifest.error().message);
    if (first_try.ok())
      return first_try;
    // The MANIFEST, the CURRENT file or an SST file is missing or corrupt.
    copy_files(from_, copy_);
    fs::path newest;
    for (const auto& file : fs::directory_iterator{copy_})
      if (file.path().filename().string().starts_with("MANIFEST-"))
        newest = std::max(newest, file.path());
    if (manifest && !newest.empty()) {
      std::ofstream{copy_ / "CURRENT"} << newest.filename().string() << '\n';
      if (auto status = open(); status.ok()) {
        report.recovered.push_back("the database's CURRENT file");
        return status;
      }
    }
    losses_.push_back({"a database file: " + first_try.ToString(), 0,
                       limits::raft_group_count - 1});
    const auto status = list_tables(options, family);
    options.wal_filter = nullptr; // its WAL numbers are invalid after RepairDB
    return status.ok() ? open() : status;
  }

  /// Rebuilds the MANIFEST from the existing SST files.
  rocksdb::Status list_tables(const rocksdb::DBOptions& options,
                              const rocksdb::ColumnFamilyOptions& family) {
    for (const auto& file : fs::directory_iterator{copy_})
      // Delete the WAL files, which `read_rocks_logs` has already read.
      if (file.path().extension() == ".log")
        fs::remove(file);
    return rocksdb::RepairDB(copy_.string(), options,
                             {{"default", family},
                              {"raft", family},
                              {"data", family},
                              {"node", family}});
  }

  /// Reports synced writes that are missing from the end of the WAL.
  void find_lost_end(std::uint64_t end, repair_report& report) const {
    const auto synced = sync_mark{}.open(from_);
    if (synced >= end)
      report.gone.push_back("the last " + std::to_string(synced + 1 - end)
                            + " changes in the write-ahead log, which may "
                              "include the newest messages");
  }

  void copy_rows(const rocks_handles& fresh, repair_report& report) {
    copy_family(old_.raft, fresh, fresh.raft,
                [&](const std::string& after, const std::string& before) {
                  add_once(report.gone, lost_rows(after, before, false));
                });
    copy_family(old_.node, fresh, fresh.node,
                [&](const std::string&, const std::string&) {
                  add_once(report.recovered, "the node's metadata");
                });
    copy_family(old_.data, fresh, fresh.data,
                [&](const std::string& after, const std::string& before) {
                  auto line = lost_rows(after, before, true);
                  if (losses_.empty() || losses_.back().line != line)
                    losses_.push_back(
                      {std::move(line), shard_in(after),
                       before.empty()
                         ? std::uint16_t{limits::raft_group_count - 1}
                         : shard_in(before)});
                });
  }

  void copy_family(rocksdb::ColumnFamilyHandle* from,
                   const rocks_handles& fresh, rocksdb::ColumnFamilyHandle* to,
                   salvage::loss_taker lose) {
    rocksdb::WriteOptions unlogged;
    unlogged.disableWAL = true; // `run` flushes everything at the end
    const auto take
      = [&](const rocksdb::Slice& key, const rocksdb::Slice& value) {
          stop_on_error(status_of(fresh.db->Put(unlogged, to, key, value)));
        };
    salvage{*old_.db, from, take, std::move(lose)}.read(
      "", std::string(8, '\xff'), halvings_max);
  }

  /// Rebuilds corrupt shards from their Raft logs, where those are complete.
  void rebuild(const rocks_handles& fresh, repair_report& report) {
    std::map<std::uint16_t, bool> built;
    for (auto& [line, first, last] : losses_) {
      bool whole = true;
      for (auto i = first; i <= last; ++i) {
        const auto [shard, is_new] = built.try_emplace(i);
        if (is_new)
          shard->second = build_tables(fresh, shard_id{i});
        whole = whole && shard->second;
      }
      (whole ? report.recovered : report.gone).push_back(std::move(line));
    }
  }

  /// Writes the schema version again if it was damaged.
  static void repair_schema(const rocks_handles& fresh) {
    std::string value;
    const bool is_stored
      = fresh.db->Get({}, fresh.node, schema_key(), &value).ok();
    const auto version = is_stored ? decode_fact(value) : std::nullopt;
    if (!version)
      stop_on_error(status_of(fresh.db->Put({}, fresh.node, schema_key(),
                                            encode_fact(schema_version))));
    else if (*version != schema_version)
      stop_with("the database was written by another version of Caucus (schema "
                + *version + ", this binary requires "
                + std::string{schema_version} + ")");
  }

  /// An unreadable range of rows, which affects the shards `first` to `last`.
  struct loss {
    std::string line; // for the report
    std::uint16_t first = 0;
    std::uint16_t last = 0;
  };

  fs::path from_;
  fs::path to_;
  fs::path copy_;
  log_ignorer filter_;
  rocks_handles old_;
  std::vector<loss> losses_;
};

} // namespace

expected<repair_report> repair(const fs::path& from, const fs::path& to) {
  repair_report report;
  try {
    repairer{from, to}.run(report);
  } catch (const std::exception& e) { // from std::filesystem, or out of memory
    return unexpected{e.what()};
  }
  return report;
}

} // namespace caucus::storage
