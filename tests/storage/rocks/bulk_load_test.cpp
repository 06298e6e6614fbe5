// Counts the bytes that a new replica writes, and tests the cases in which
// RocksDB cannot ingest a snapshot's files.
#include "storage/rocks/rocks_handles.hpp"
#include "support/bytes.hpp"
#include "tests/storage/rocks/power_cut_disk.hpp"
#include "tests/storage/store_fixture.hpp"

#include <doctest/doctest.h>
#include <rocksdb/db.h>
#include <rocksdb/iostats_context.h>
#include <rocksdb/metadata.h>
#include <rocksdb/snapshot.h>

#include <random>
#include <string>

namespace bulk_load_test {

using namespace caucus;
using namespace caucus::storage;

struct receiver {
  static constexpr std::size_t row_bytes = 16 * 1024;
  static constexpr auto temporary_file = "/caucus/db/000001.dbtmp";

  receiver() { restart(); }

  void restart() {
    db.reset();
    disk.reboot();
    db = database::open({.dir = "/caucus"}, disk.env()).value();
  }

  /// Installs a snapshot of incompressible rows.
  void receive(shard_id shard, std::size_t rows) {
    std::string value(row_bytes, ' ');
    std::ranges::generate(value, [&] { return static_cast<char>(random()); });
    const snapshot_meta meta{log_index{9}, log_term{1}};
    const data_keys keys{shard};
    const auto table
      = keys.begin_of(data_table::message).substr(keys.begin().size());
    db->snapshots().begin(shard, meta);
    for (std::size_t i = 0; i < rows; ++i) {
      std::string chunk;
      byte_writer to{chunk};
      to.bytes(table + std::to_string(100'000 + i));
      to.bytes(value);
      snapshot_store::staging how{};
      REQUIRE(db->snapshots().stage(shard, chunk, how));
    }
    REQUIRE(db->snapshots().complete(shard));
    const log_write install{.shard = shard, .install = meta};
    REQUIRE(db->log().write({&install, 1}));
    REQUIRE(db->log().sync());
  }

  std::size_t count_rows(shard_id shard) {
    const data_keys keys{
      shard, read_shard_state(db->handles(), shard, nullptr).generation};
    std::size_t rows = 0;
    scan_rows(db->handles(), keys.begin(), keys.end(),
              [&rows](auto, auto) { return ++rows > 0; });
    return rows;
  }

  bool has_temporary_file() {
    return disk.env()->FileExists(temporary_file).ok();
  }

  std::mt19937 random{1};
  test::cut_disk disk{1};
  std::unique_ptr<database> db;
};

TEST_CASE_FIXTURE(receiver, "a new replica writes its rows once, into the last "
                            "level, even between existing shards") {
  const auto& handles = db->handles();
  receive(shard_id{1}, 8);
  receive(shard_id{3}, 8);
  REQUIRE(handles.db->CompactRange({}, handles.data, nullptr, nullptr).ok());
  const rocksdb::ManagedSnapshot running_backup{handles.db};
  constexpr auto rows = limits::snapshot_file_bytes / row_bytes + 8;
  const auto before = rocksdb::get_iostats_context()->bytes_written;
  receive(shard_id{2}, rows);
  const auto written = rocksdb::get_iostats_context()->bytes_written - before;
  CHECK(written >= rows * row_bytes);
  CHECK(written < rows * row_bytes * 11 / 10);
  // No flush or compaction remains to be done.
  rocksdb::ColumnFamilyMetaData files;
  handles.db->GetColumnFamilyMetaData(handles.data, &files);
  CHECK(files.levels.back().size == files.size);
  CHECK(files.size >= (rows + 16) * row_bytes);
  CHECK(count_rows(shard_id{2}) == rows);
  CHECK_FALSE(has_temporary_file());
}

TEST_CASE_FIXTURE(receiver,
                  "a dropped replica's tombstone hides no later snapshot") {
  const shard_id shard{2};
  receive(shard, 12);
  REQUIRE(db->log().drop(shard));
  SUBCASE("in the memtable") {}
  SUBCASE("in an SST file") {
    restart();
  }
  receive(shard, 8);
  CHECK(count_rows(shard) == 8);
  CHECK_FALSE(has_temporary_file());
  restart();
  CHECK(count_rows(shard) == 8);
}

TEST_CASE_FIXTURE(receiver, "a restart deletes a partly written SST file") {
  REQUIRE(rocksdb::WriteStringToFile(disk.env(), "text", temporary_file).ok());
  restart();
  CHECK_FALSE(has_temporary_file());
}

} // namespace bulk_load_test
