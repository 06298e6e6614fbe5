// Tests that corruption is found and remembered, and that equal replicas have
// equal hashes.
#include "model/snowflake.hpp"
#include "storage/format/checksum.hpp"
#include "storage/rocks/frozen_store.hpp"
#include "storage/rocks/verification.hpp"
#include "tests/storage/directory_fixture.hpp"
#include "tests/storage/store_fixture.hpp"

#include <doctest/doctest.h>
#include <rocksdb/db.h>

#include <filesystem>
#include <fstream>
#include <random>

namespace verification_test {

using namespace caucus;
using namespace caucus::storage;
namespace fs = std::filesystem;

namespace {

const user_id ann{"ann"};
const conv_id group{"g:1"};
const shard_id shard = shard_of(group);
const data_keys keys{shard};

command make_message(int number) {
  std::mt19937 random(number);
  std::string text(1000, ' ');
  for (auto& letter : text)
    letter = static_cast<char>('0' + random() % 64);
  const auto id = snowflake::make(snowflake::epoch_ms + number, node_id{1}, 0);
  return append_message{group, ann, std::to_string(number), text, {}, id};
}

void flip_bit(const fs::path& file, std::uintmax_t at) {
  std::fstream bytes{file, std::ios::in | std::ios::out | std::ios::binary};
  bytes.seekg(static_cast<std::streamoff>(at));
  const auto flipped = static_cast<char>(bytes.get() ^ 1);
  bytes.seekp(static_cast<std::streamoff>(at));
  REQUIRE(bytes.put(flipped));
}

/// A replica whose messages are in one SST file.
struct replica : test::directory_fixture {
  replica() {
    handles().hashes.enable();
    apply(create_conversation{group, conv_kind::group, ann, "", {ann}, 1});
    for (int number = 1; number <= 40; ++number)
      apply(make_message(number));
    flush();
    file = list_table_files(handles(), 0).at(0);
  }

  const rocks_handles& handles() const { return db->handles(); }
  void apply(const command& next) { test::applier{*db}(group, next); }
  void flush() { REQUIRE(handles().db->Flush({}, handles().data).ok()); }
  void put(const std::string& key, const std::string& value) {
    REQUIRE(handles().db->Put({}, handles().data, key, value).ok());
  }
  void reopen() {
    db.reset();
    db = open_good();
  }
  bool is_corrupt() const { return !handles().corruption.cause().empty(); }

  shard_hash read_hash(std::uint64_t id) {
    shard_hash hash;
    do
      REQUIRE(handles().hashes.advance(handles(), shard, id, hash));
    while (hash.progress == hash_progress::working);
    return hash;
  }
  std::uint64_t hash_now() {
    apply(start_hash{++hashes});
    const auto hash = read_hash(hashes);
    REQUIRE(hash.progress == hash_progress::done);
    return hash.value;
  }

  std::unique_ptr<database> db = open_good();
  table_file file;
  std::uint64_t hashes = 0;
};

} // namespace

TEST_CASE_FIXTURE(replica, "whoever reads a corrupt block records it") {
  flip_bit(file.path, file.size / 2);
  reopen();
  REQUIRE_FALSE(is_corrupt());
  SUBCASE("a client's read") {
    CHECK_FALSE(try_reads([this] {
      (void)db->state().positions(shard, {data_table::message}, {}, 100);
    }));
  }
  SUBCASE("the snapshot sender") {
    const auto meta = db->snapshots().offer(shard, {}, 1);
    chunk_rows rows;
    CHECK_FALSE(db->snapshots().read(shard, meta.index, {}, 1, rows));
  }
  SUBCASE("a backup") {
    frozen_page page;
    CHECK_FALSE(frozen_store{*db}.read({shard}, page));
  }
  SUBCASE("a compaction, after which writes still succeed") {
    apply(make_message(41));
    CHECK_FALSE(
      handles().db->CompactRange({}, handles().data, nullptr, nullptr).ok());
    apply(make_message(42));
  }
  SUBCASE("the check of files") {
    CHECK_FALSE(verify_table_file(handles(), file));
  }
  SUBCASE("the check of rows") {
    std::string next;
    CHECK_FALSE(verify_rows(handles(), shard, shard_part::tables, next));
  }
  SUBCASE("a hash") {
    handles().hashes.enable();
    apply(start_hash{1});
    shard_hash hash;
    CHECK_FALSE(handles().hashes.advance(handles(), shard, 1, hash));
  }
  CHECK(is_corrupt());
  reopen();
  CHECK(is_corrupt());
}

TEST_CASE_FIXTURE(replica, "failing compactions never stall the writes") {
  flip_bit(file.path, file.size / 2);
  REQUIRE_FALSE(verify_table_file(handles(), file));
  SUBCASE("while the node runs") {
    lift_write_stalls(handles());
  }
  SUBCASE("after a restart") {
    reopen();
  }
  const auto options = handles().db->GetOptions(handles().data);
  CHECK(options.level0_slowdown_writes_trigger > 1'000'000);
  CHECK(options.level0_stop_writes_trigger > 1'000'000);
  CHECK(options.hard_pending_compaction_bytes_limit == 0);
}

TEST_CASE_FIXTURE(replica, "the applier records a corrupt row") {
  put(keys.conversation(group), "x");
  reopen();
  const auto index = db->state().applied(shard).value() + 1;
  const apply_request request{shard,
                              {test::entry_of(index, 1, {make_message(41)})}};
  std::vector<std::vector<applied_entry>> out;
  CHECK_FALSE(db->writer().apply({&request, 1}, out));
  CHECK(is_corrupt());
}

TEST_CASE_FIXTURE(replica, "an error during a scrub keeps the record") {
  auto& record = handles().corruption;
  const auto before = record.errors();
  (void)record.check(unexpected{io_error{"bad", true}});
  record.clear(before);
  CHECK(is_corrupt());
  record.clear(record.errors());
  reopen();
  CHECK_FALSE(is_corrupt());
}

TEST_CASE_FIXTURE(replica, "any flipped bit before an SST's footer is found") {
  constexpr std::uint64_t footer_bytes = 53; // includes unused padding
  // The filter, the index and the properties are in the last 3,000 bytes.
  for (std::uint64_t at = 0;
       at<file.size - footer_bytes; at += file.size - at> 3000 ? 997 : 7) {
    CAPTURE(at);
    flip_bit(file.path, at);
    CHECK(verify_table_file(handles(), file).error_or({}).damaged);
    CHECK_FALSE(db->verify_tables()); // or a repair would end a true alarm
    flip_bit(file.path, at);
  }
  CHECK(verify_table_file(handles(), file));
}

TEST_CASE_FIXTURE(replica, "a missing SST file is damage only if it is live") {
  apply(make_message(41));
  REQUIRE(
    handles().db->CompactRange({}, handles().data, nullptr, nullptr).ok());
  fs::remove(file.path);
  CHECK(verify_table_file(handles(), file));
  const auto live = list_table_files(handles(), 0).at(0);
  fs::remove(live.path);
  CHECK(verify_table_file(handles(), live).error_or({}).damaged);
}

TEST_CASE_FIXTURE(replica, "a MANIFEST that has lost a flush is corrupt") {
  // The WAL has the newest write, so the sequence number reveals no loss.
  REQUIRE(db->node().put("last", "write"));
  reopen();
  CHECK(verify_manifest(handles()));
  for (const auto& entry : fs::directory_iterator{dir.path() / "db"})
    if (entry.path().filename().string().starts_with("MANIFEST-"))
      fs::resize_file(entry, entry.file_size() - 1);
  CHECK_FALSE(verify_manifest(handles()));
  db.reset();
  rejects("is damaged");
}

TEST_CASE("a hash covers the rows up to its log entry, and no later ones") {
  replica batched;
  replica stepwise;
  const auto index = batched.db->state().applied(shard).value();
  const apply_request request{
    shard,
    {test::entry_of(index + 1, 1, {start_hash{7}, make_message(41)}),
     test::entry_of(index + 2, 1, {make_message(42)})}};
  std::vector<std::vector<applied_entry>> out;
  CHECK(batched.read_hash(7).progress == hash_progress::waiting);
  REQUIRE(batched.db->writer().apply({&request, 1}, out));
  test::applier{*stepwise.db}(shard, {advance_job{}, make_message(41)});
  CHECK(batched.read_hash(7).index == log_index{index + 1});
  CHECK(batched.read_hash(7).value == stepwise.hash_now());
  CHECK(batched.read_hash(7).value != batched.hash_now());
}

TEST_CASE_FIXTURE(replica, "a hash ignores only legitimate differences") {
  const auto before = hash_now();
  const auto erase = [this](const std::string& key) {
    REQUIRE(handles().db->Delete({}, handles().data, key).ok());
  };
  erase(keys.dedupe(group, ann, "1"));
  // An older release does not write the last field, which has its default.
  const auto key = keys.member(group, ann);
  std::string value;
  REQUIRE(handles().db->Get({}, handles().data, key, &value).ok());
  const auto fields = unseal(value).value();
  REQUIRE(fields.back() == '\0');
  put(key, seal([&](std::string& to) {
        to += fields.substr(0, fields.size() - 1);
      }));
  CHECK(hash_now() == before);
  erase(keys.message(group, message_seq{5}));
  CHECK(hash_now() != before);
}

TEST_CASE_FIXTURE(replica, "a purge cancels a hash instead of waiting for it") {
  apply(start_hash{1});
  apply(delete_message{group, ann, message_seq{1},
                       snowflake::make(snowflake::epoch_ms + 99, {}, 0)});
  apply(start_purge{});
  REQUIRE(db->purges().begin(db->purges().tasks()));
  std::atomic<bool> stop{false};
  const auto until = std::chrono::steady_clock::now() + std::chrono::minutes{1};
  for (auto now = purge_store::progress::working;
       now != purge_store::progress::done;)
    if (!db->purges().step(stop, now)
        || std::chrono::steady_clock::now() > until)
      FAIL("the purge does not end");
  CHECK(read_hash(1).progress == hash_progress::cancelled);
}

} // namespace verification_test
