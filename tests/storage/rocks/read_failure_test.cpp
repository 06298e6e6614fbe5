// Fails each read of each kind of scan in turn, in generated stores with range
// deletions and several files per level. No scan may hide the failure.
// CAUCUS_TEST_ROUNDS sets the number of stores.
#include "model/limits/jobs.hpp"
#include "model/snowflake.hpp"
#include "storage/rocks/file_rewrite.hpp"
#include "storage/rocks/frozen_store.hpp"
#include "storage/rocks/rocks_handles.hpp"
#include "storage/rocks/verification.hpp"
#include "support/bytes.hpp"
#include "tests/storage/rocks/faulty_disk.hpp"
#include "tests/storage/store_fixture.hpp"

#include <doctest/doctest.h>
#include <rocksdb/cache.h>
#include <rocksdb/db.h>
#include <rocksdb/snapshot.h>
#include <rocksdb/table.h>
#if __has_include(<rocksdb/advanced_cache.h>) // since RocksDB 8.0
#  include <rocksdb/advanced_cache.h>
#endif

#include <map>
#include <random>

namespace read_failure_test {

using namespace caucus;
using namespace caucus::storage;
using test::read_fault;

namespace {

const user_id ann{"ann"};
const conv_id group{"g:1"};
const shard_id shard = shard_of(group);
const data_keys keys{shard};
constexpr std::uint64_t message_count = 100;

using rows = std::map<std::string, std::string>;

std::string key_of(std::uint64_t seq) {
  return keys.message(group, message_seq{seq});
}

void add_chunk(rows& found, const chunk_rows& chunk) {
  for (byte_reader from{chunk.rows}; !from.done();) {
    const auto key = keys.begin().append(from.bytes());
    found[key] = from.bytes();
  }
}

/// One conversation in four levels and the memtable, and its Raft log.
class layered_store : public test::faulty_disk {
public:
  explicit layered_store(unsigned seed) : random_(seed) {
    reopen(false);
    for (auto* family : {handles().raft, handles().data})
      REQUIRE(rocks()
                .SetOptions(family, {{"disable_auto_compactions", "true"}})
                .ok());
    write_messages();
    move_to_level(handles().raft, 6);
    move_to_level(handles().data, 6);
    for (const int level : {5, 4, 0}) {
      change_rows();
      // The snapshot keeps the next range deletion beside the rows it covers.
      const rocksdb::ManagedSnapshot before{&rocks()};
      delete_range();
      move_to_level(handles().data, level);
    }
    delete_range();
  }

  void reopen(bool read_only) {
    db.reset();
    db = open(read_only).value();
  }

  /// So few open files make RocksDB open most of them during a scan.
  expected<std::unique_ptr<database>> open(bool read_only) {
    return database::open(
      {.dir = "/caucus", .open_files_max = 20, .read_only = read_only},
      env.get());
  }

  const rocks_handles& handles() const { return db->handles(); }
  rocksdb::DB& rocks() const { return *handles().db; }

  void empty_cache() const {
    rocks()
      .GetOptions(handles().data)
      .table_factory->GetOptions<rocksdb::BlockBasedTableOptions>()
      ->block_cache->EraseUnRefEntries();
  }

  // -- scans, which return false if they report an error ----------------------

  bool scan() {
    rows found;
    return visit(found) && matches(found);
  }

  bool back_up() {
    frozen_page page;
    if (!frozen_store{*db}.read({shard}, page))
      return false;
    rows found;
    add_chunk(found, page.rows);
    return matches(found);
  }

  bool send_snapshot() {
    snapshot_meta meta;
    chunk_rows chunk;
    if (!try_reads([&] { meta = db->snapshots().offer(shard, {}, 1); })
        || !db->snapshots().read(shard, meta.index, {}, 1, chunk))
      return false;
    rows found;
    add_chunk(found, chunk);
    return matches(found);
  }

  bool read_oldest() { return read_history(false); }
  bool read_newest() { return read_history(true); }

  bool hash() {
    shard_hash found;
    handles().hashes.enable();
    handles().hashes.begin(handles(), shard, ++hashes_, {}, keys.begin(),
                           keys.end());
    if (!handles().hashes.advance(handles(), shard, hashes_, found))
      return false;
    hash_ = hash_.value_or(found.value); // the first call has no fault
    CHECK(found.value == *hash_);
    return true;
  }

  bool scrub() {
    std::string next;
    return verify_rows(handles(), shard, shard_part::tables, next).has_value();
  }

  bool load_log() {
    shard_log log;
    if (!db->log().load(shard, log))
      return false;
    CHECK(log.entries.size() == message_count);
    return true;
  }

  std::unique_ptr<database> db;

private:
  std::uint64_t draw_seq() { return 1 + random_() % message_count; }

  bool visit(rows& found) const {
    return visit_rows(handles(), handles().data, keys.begin(), keys.end(),
                      [&](std::string_view key, std::string_view value) {
                        return found.emplace(key, value).second;
                      })
      .has_value();
  }

  bool matches(const rows& found) const {
    CHECK_MESSAGE((found == model_), found.size(), " of ", model_.size());
    return true;
  }

  bool read_history(bool newest) {
    std::vector<conv_entry> found;
    if (!try_reads([&] {
          found
            = db->state().messages(group, {}, message_seq{1000}, 1000, newest);
        }))
      return false;
    CHECK(std::ssize(found)
          == std::distance(model_.lower_bound(key_of(0)),
                           model_.lower_bound(key_of(1000))));
    return true;
  }

  void write_messages() {
    test::applier apply{*db};
    apply(group,
          create_conversation{group, conv_kind::group, ann, "", {ann}, 1});
    log_write log{.shard = shard, .create = replica_id{1}};
    for (std::uint64_t i = 1; i <= message_count; ++i) {
      std::string text(1000, ' ');
      for (auto& letter : text)
        letter = static_cast<char>('0' + random_() % 64);
      const auto id = snowflake::make(
        snowflake::epoch_ms + static_cast<unix_ms>(i), node_id{1}, 0);
      apply(group, append_message{group, ann, std::to_string(i), text, {}, id});
      log.entries.push_back(test::entry_with(i, 1, entry_kind::command, text));
    }
    REQUIRE(db->log().write(std::span{&log, 1}));
    REQUIRE(visit(model_));
    original_ = model_;
  }

  /// Gives half of the messages another one's content.
  void change_rows() {
    for (std::uint64_t i = 0; i < message_count / 2; ++i) {
      const auto key = key_of(draw_seq());
      model_[key] = original_.at(key_of(draw_seq()));
      REQUIRE(rocks().Put({}, handles().data, key, model_[key]).ok());
    }
    delete_range();
  }

  void delete_range() {
    const auto seq = draw_seq();
    const auto begin = key_of(seq);
    const auto end = key_of(seq + 1 + random_() % 20);
    model_.erase(model_.lower_bound(begin), model_.lower_bound(end));
    REQUIRE(rocks().DeleteRange({}, handles().data, begin, end).ok());
  }

  void move_to_level(rocksdb::ColumnFamilyHandle* family, int level) {
    REQUIRE(rocks().Flush({}, family).ok());
    if (level == 0)
      return;
    rocksdb::ColumnFamilyMetaData store;
    rocks().GetColumnFamilyMetaData(family, &store);
    rocksdb::CompactionOptions how;
    how.compression = rocksdb::kDisableCompressionOption;
    how.output_file_size_limit = 10'000;
    std::vector<std::string> made;
    REQUIRE(rocks()
              .CompactFiles(how, family, {store.levels[0].files.at(0).name},
                            level, -1, &made)
              .ok());
    REQUIRE(made.size() >= 2);
  }

  std::mt19937 random_;
  rows original_;
  rows model_;
  std::uint64_t hashes_ = 0;
  std::optional<std::uint64_t> hash_;
};

void for_each_store(const std::function<void(unsigned seed)>& test) {
  const char* given = std::getenv("CAUCUS_TEST_ROUNDS");
  const auto rounds = given != nullptr ? std::stoul(given) : 1;
  for (unsigned seed = 1; seed <= rounds; ++seed) {
    CAPTURE(seed);
    test(seed);
  }
}

/// Calls `run` with each fault in each of `reads`.
void for_each_fault(layered_store& store,
                    const std::set<test::file_read>& reads,
                    const std::function<void()>& run) {
  for (const auto& read : reads)
    for (const auto fault : {read_fault::one_error, read_fault::flipped_bit}) {
      INFO(read.file, " at ", read.offset, ", fault ", static_cast<int>(fault));
      store.files->inject(read, fault);
      run();
    }
}

void check_scan(bool (layered_store::*scan)()) {
  for_each_store([scan](unsigned seed) {
    layered_store store{seed};
    const auto run = [&] {
      store.empty_cache();
      return (store.*scan)();
    };
    REQUIRE(run()); // fills the row cache
    store.files->take_reads();
    REQUIRE(run());
    const auto reads = store.files->take_reads();
    REQUIRE(reads.size() >= 20);
    for_each_fault(store, reads, [&] {
      const auto errors = store.handles().corruption.errors();
      const bool has_passed = run();
      const bool is_hit = store.files->heal();
      CHECK(has_passed == (store.handles().corruption.errors() == errors));
      // A lookup survives without its filter, so only a scrub must always fail.
      if (scan == &layered_store::scrub)
        CHECK(has_passed != is_hit);
    });
    CHECK(store.handles().corruption.errors() >= reads.size());
    CHECK(run());
  });
}

} // namespace

TEST_CASE("a scan with a failed read is complete, or fails") {
  SUBCASE("the state machine") {
    check_scan(&layered_store::scan);
  }
  SUBCASE("a backup") {
    check_scan(&layered_store::back_up);
  }
  SUBCASE("a snapshot") {
    check_scan(&layered_store::send_snapshot);
  }
  SUBCASE("history, from the oldest message") {
    check_scan(&layered_store::read_oldest);
  }
  SUBCASE("history, from the newest message") {
    check_scan(&layered_store::read_newest);
  }
  SUBCASE("a comparison of replicas") {
    check_scan(&layered_store::hash);
  }
  SUBCASE("a scrub") {
    check_scan(&layered_store::scrub);
  }
  SUBCASE("the Raft log") {
    check_scan(&layered_store::load_log);
  }
}

TEST_CASE("a store that opens despite a failed read is complete, or fails") {
  for_each_store([](unsigned seed) {
    layered_store store{seed};
    store.db.reset();
    store.files->take_reads();
    store.reopen(true);
    REQUIRE(store.back_up());
    auto reads = store.files->take_reads();
    // Opening is slow, and the test above covers all data blocks.
    std::erase_if(reads, [random = std::mt19937{seed}](auto&) mutable {
      return random() % 4 != 0;
    });
    std::size_t failures = 0;
    for_each_fault(store, reads, [&] {
      store.db.reset();
      store.db = store.open(true).value_or(nullptr);
      failures += store.db && store.back_up() ? 0 : 1;
    });
    CHECK(failures >= reads.size());
  });
}

TEST_CASE("a compaction with a failed read loses no row") {
  for_each_store([](unsigned seed) {
    layered_store store{seed};
    store.empty_cache();
    store.files->take_reads();
    REQUIRE(store.scrub());
    auto reads = store.files->take_reads();
    std::erase_if(reads, [](const auto& read) { return read.offset != 0; });
    REQUIRE(reads.size() >= 10);
    const auto compact = [&store] {
      store.empty_cache();
      return store.rocks().CompactRange({}, store.handles().data, {}, {}).ok();
    };
    for (const auto& read : reads) {
      INFO(read.file);
      store.files->inject(read, read_fault::flipped_bit);
      const bool has_passed = compact();
      CHECK(has_passed != store.files->heal());
      CHECK(store.scan());
    }
  });
}

TEST_CASE("a store opens after it has failed to start a new MANIFEST") {
  layered_store store{1};
  // The MANIFEST logs this key, so the next change starts a new one.
  const std::string key(limits::manifest_bytes_min, 'k');
  REQUIRE(store.rocks().Delete({}, key).ok());
  REQUIRE(store.rocks().Flush({}).ok());
  rocksdb::ColumnFamilyMetaData data;
  store.rocks().GetColumnFamilyMetaData(store.handles().data, &data);
  store.files->is_full = true;
  const file_rewrite purge{store.handles().data,
                           {data.levels[0].files.at(0).name}};
  CHECK_FALSE(rewrite_files(store.handles(), purge, {}).ok());
  store.db.reset();
  store.files->is_full = false;
  auto opened = store.open(false);
  REQUIRE_MESSAGE(opened, opened.error_or(""));
  store.db = std::move(*opened);
  CHECK(store.scan());
}

} // namespace read_failure_test
