// Drops a row version from an SST file only if a newer version is durable, and
// no RocksDB snapshot can still read the old version.
#include "storage/rocks/file_rewrite.hpp"

#include "model/limits/jobs.hpp"

#include <rocksdb/compaction_filter.h>
#include <rocksdb/db.h>
#include <rocksdb/snapshot.h>
#include <rocksdb/sst_file_reader.h>
#include <rocksdb/table_properties.h>

namespace caucus::storage {

namespace {

/// Compares the rows of the SST files being rewritten with their current
/// values.
struct staleness_check {
  const rocks_handles& handles;
  rocksdb::ColumnFamilyHandle* family;
  const span_set& keys;
  std::optional<rocksdb::ManagedSnapshot> current{};
  rocksdb::Status status{}; // after a failure, all remaining rows are kept

  /// Takes the RocksDB snapshot `current` when the first row is checked.
  /// RocksDB has chosen the input files by then, so none of their rows is
  /// newer.
  void freeze_store() {
    auto& db = *handles.db;
    const auto sequence = current.emplace(&db).snapshot()->GetSequenceNumber();
    if (has_snapshot_before(db, sequence))
      status = rocksdb::Status::Aborted();
    else if (!handles.in_memory) // or a power loss could lose both versions
      status = db.SyncWAL();
  }

  bool is_stale(const rocksdb::Slice& key, const rocksdb::Slice& value) {
    if (!keys.overlaps(key.ToStringView(), key.ToStringView()))
      return false;
    if (!current)
      freeze_store();
    if (!status.ok())
      return false;
    rocksdb::ReadOptions how;
    how.snapshot = current->snapshot();
    std::string newest;
    const auto found = handles.db->Get(how, family, key, &newest);
    if (found.IsNotFound())
      return true;
    status = found;
    return found.ok() && value != newest;
  }
};

/// `CompactFiles` runs on the calling thread, so a thread-local pointer limits
/// the compaction filter to the compactions that `rewrite_files` starts.
thread_local staleness_check* running_check = nullptr;

struct staleness_filter final : rocksdb::CompactionFilter {
  const char* Name() const override { return "caucus.stale"; }

  bool Filter(int, const rocksdb::Slice& key, const rocksdb::Slice& value,
              std::string*, bool*) const override {
    return running_check != nullptr && running_check->is_stale(key, value);
  }
};

constexpr const char* no_hidden_values = "caucus.no_hidden_values";

/// A file has several versions of a row only if a RocksDB snapshot was open
/// when the file was written.
class hidden_value_detector final : public rocksdb::TablePropertiesCollector {
public:
  const char* Name() const override { return no_hidden_values; }

  rocksdb::Status AddUserKey(const rocksdb::Slice& key, const rocksdb::Slice&,
                             rocksdb::EntryType type, rocksdb::SequenceNumber,
                             std::uint64_t) override {
    if (type == rocksdb::kEntryRangeDeletion)
      return {};
    found_ = found_ || (type == rocksdb::kEntryPut && key == previous_);
    previous_ = key.ToStringView();
    return {};
  }

  rocksdb::Status Finish(rocksdb::UserCollectedProperties* out) override {
    if (!found_)
      out->emplace(no_hidden_values, "1");
    return {};
  }

  rocksdb::UserCollectedProperties GetReadableProperties() const override {
    return {};
  }

private:
  std::string previous_;
  bool found_ = false;
};

struct hidden_value_detectors final : rocksdb::TablePropertiesCollectorFactory {
  const char* Name() const override { return no_hidden_values; }

  rocksdb::TablePropertiesCollector*
  CreateTablePropertiesCollector(Context) override {
    return new hidden_value_detector; // RocksDB takes ownership
  }
};

} // namespace

bool needs_rewrite(const rocks_handles& handles,
                   rocksdb::ColumnFamilyHandle* family,
                   const rocksdb::SstFileMetaData& file, const span_set& keys) {
  if (!keys.overlaps(file.smallestkey, file.largestkey))
    return false;
  rocksdb::Options options;
  options.env = handles.db->GetEnv();
  rocksdb::SstFileReader reader{options};
  if (!reader.Open(file.db_path + file.name).ok())
    return true; // the rewrite reports the error
  // Release 1.0 does not mark its files. Versions of one row differ in their
  // sequence numbers, and those are all 0 in most files of the last level.
  if (file.smallest_seqno != file.largest_seqno
      && !reader.GetTableProperties()->user_collected_properties.contains(
        no_hidden_values))
    return true;
  const rocksdb::ReadOptions how;
  const std::unique_ptr<rocksdb::Iterator> row{reader.NewIterator(how)};
  std::string newest;
  for (row->SeekToFirst(); row->Valid();) {
    const auto key = row->key().ToStringView();
    if (keys.overlaps(key, key)) {
      if (!handles.db->Get(how, family, row->key(), &newest).ok()
          || row->value() != newest)
        return true;
      row->Next();
    } else if (const auto next = keys.spans().upper_bound(key);
               next != keys.spans().end()) {
      row->Seek(next->first);
    } else {
      break;
    }
  }
  return !row->status().ok();
}

std::shared_ptr<rocksdb::TablePropertiesCollectorFactory>
make_hidden_value_detector() {
  return std::make_shared<hidden_value_detectors>();
}

rocksdb::Status rewrite_files(const rocks_handles& handles,
                              const file_rewrite& job, const span_set& keys) {
  auto& db = *handles.db;
  if (has_snapshot_before(db, db.GetLatestSequenceNumber()))
    return rocksdb::Status::Aborted(); // the rewrite could not drop anything
  rocksdb::CompactionOptions how;
  // Use the column family's configured compression.
  how.compression = rocksdb::kDisableCompressionOption;
  if (job.output_level > 0)
    how.output_file_size_limit = limits::table_file_bytes;
  how.max_subcompactions = 1;
  staleness_check check{handles, job.family, keys};
  running_check = &check;
  const auto status
    = db.CompactFiles(how, job.family, job.files, job.output_level);
  running_check = nullptr;
  return status.ok() ? check.status : status;
}

const rocksdb::CompactionFilter& stale_row_filter() {
  static const staleness_filter filter;
  return filter;
}

bool has_snapshot_before(rocksdb::DB& db, std::uint64_t sequence) {
  std::uint64_t oldest = 0; // 0 if there is no snapshot
  db.GetIntProperty(rocksdb::DB::Properties::kOldestSnapshotSequence, &oldest);
  return oldest != 0 && oldest < sequence;
}

} // namespace caucus::storage
