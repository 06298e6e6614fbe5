// Splits compaction output between shards, and around certain tables.
#include "storage/rocks/file_partitioner.hpp"

#include "storage/format/ownership.hpp"

#include <rocksdb/sst_partitioner.h>

namespace caucus::storage {

namespace {

int shard_number_at(const rocksdb::Slice& key) {
  return last_small_of(key.ToStringView().substr(0, 2));
}

/// Ends a file only where the keys skip a shard. RocksDB ingests a snapshot's
/// file into the last level only if no file there spans its keys.
struct shard_gap_partitioner final : rocksdb::SstPartitioner {
  const char* Name() const override { return "caucus.shard_gaps"; }

  rocksdb::PartitionerResult
  ShouldPartition(const rocksdb::PartitionerRequest& request) override {
    return shard_number_at(*request.current_user_key)
               > shard_number_at(*request.prev_user_key) + 1
             ? rocksdb::kRequired
             : rocksdb::kNotRequired;
  }

  bool CanDoTrivialMove(const rocksdb::Slice&, const rocksdb::Slice&) override {
    return true;
  }
};

class table_partitioner final : public rocksdb::SstPartitioner {
public:
  explicit table_partitioner(bool is_last_level)
    : is_last_level_(is_last_level) {}

  const char* Name() const override { return "caucus.tables"; }

  rocksdb::PartitionerResult
  ShouldPartition(const rocksdb::PartitionerRequest& request) override {
    return may_share_file(request.prev_user_key->ToStringView(),
                          request.current_user_key->ToStringView())
             ? rocksdb::kNotRequired
             : rocksdb::kRequired;
  }

  bool CanDoTrivialMove(const rocksdb::Slice& first,
                        const rocksdb::Slice& last) override {
    return may_share_file(first.ToStringView(), last.ToStringView());
  }

private:
  /// A purge moves the tombstones of a `with_key` table through every level.
  /// The large tables are separate only in the last level, because small files
  /// make the frequent compactions of the other levels slower.
  [[nodiscard]] bool has_own_files(data_table table) const {
    return owners_of(table).purge == purged::with_key
           || (is_last_level_
               && (table == data_table::message || table == data_table::dedupe
                   || table == data_table::feed));
  }

  /// A file's key range must not cover a separate table, even if the file has
  /// none of that table's rows.
  [[nodiscard]] bool may_share_file(std::string_view first,
                                    std::string_view last) const {
    const auto from = table_of(first);
    const auto to = table_of(last);
    if (!from || !to || shard_number_at(first) != shard_number_at(last)
        || from > to)
      return false;
    if (from != to)
      for (auto i = static_cast<int>(*from); i <= static_cast<int>(*to); ++i)
        if (has_own_files(static_cast<data_table>(i)))
          return false;
    return true;
  }

  bool is_last_level_;
};

class table_partitioner_factory final : public rocksdb::SstPartitionerFactory {
public:
  explicit table_partitioner_factory(int last_level)
    : last_level_(last_level) {}

  const char* Name() const override { return "caucus.tables"; }

  std::unique_ptr<rocksdb::SstPartitioner> CreatePartitioner(
    const rocksdb::SstPartitioner::Context& job) const override {
    constexpr int many_shards = 16;
    const bool is_last_level = job.output_level == last_level_;
    // Only a small database compacts many shards into the last level at once.
    // Rewriting such a database is cheaper than syncing hundreds of tiny files.
    if (is_last_level
        && (job.is_full_compaction
            || shard_number_at(job.largest_user_key)
                   - shard_number_at(job.smallest_user_key)
                 >= many_shards))
      return std::make_unique<shard_gap_partitioner>();
    return std::make_unique<table_partitioner>(is_last_level);
  }

private:
  int last_level_;
};

} // namespace

std::shared_ptr<rocksdb::SstPartitionerFactory>
make_file_partitioner(int last_level) {
  return std::make_shared<table_partitioner_factory>(last_level);
}

} // namespace caucus::storage
