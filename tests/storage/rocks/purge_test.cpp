// Tests that a purge removes deleted text from real files.
#include "model/limits/jobs.hpp"
#include "model/snowflake.hpp"
#include "storage/format/content_hash.hpp"
#include "storage/restore/offline_store.hpp"
#include "storage/rocks/stale_list.hpp"
#include "support/codec.hpp"
#include "tests/storage/directory_fixture.hpp"
#include "tests/storage/store_fixture.hpp"

#include <doctest/doctest.h>
#include <rocksdb/db.h>
#include <rocksdb/sst_file_reader.h>
#include <rocksdb/write_batch.h>

#include <algorithm>
#include <fstream>
#include <random>
#include <sstream>
#include <thread>

namespace purge_test {

using namespace caucus;
using namespace caucus::storage;
using progress = purge_store::progress;

namespace {

const user_id ann{"ann"};
const conv_id group{"g:1"};
const shard_id shard = shard_of(group);
const auto id = snowflake::make(snowflake::epoch_ms + 1, node_id{1}, 0);
// This text is compressible, so a plain byte search would miss it in SST files.
const std::string secret(200, 's');
const std::string harmless(200, 'h');

/// A snapshot for reading an SST file as of an earlier sequence number.
struct as_of final : rocksdb::Snapshot {
  rocksdb::SequenceNumber GetSequenceNumber() const override { return change; }
  std::int64_t GetUnixTime() const override { return 0; }
  std::uint64_t GetTimestamp() const override { return 0; }

  rocksdb::SequenceNumber change = 0;
};

/// A replica on a real disk. Its first message contains `secret`.
struct purged_node : test::directory_fixture {
  purged_node() {
    REQUIRE(db->log().create(shard, replica_id{1}, nullptr));
    commit(create_conversation{group, conv_kind::group, ann, "", {ann}, 1});
    commit(append_message{group, ann, "1", secret, {}, id});
    commit(append_message{group, ann, "2", harmless, {}, id});
  }

  void commit(const command& command) {
    const auto index = db->state().applied(shard).value() + 1;
    write({.entries = {test::entry_of(index, 1, {command})}});
    test::applier{*db}(group, command);
  }
  void write(log_write job) {
    job.shard = shard;
    REQUIRE(db->log().write({&job, 1}));
  }
  void delete_secret() {
    commit(delete_message{group, ann, message_seq{1}, id});
    commit(start_purge{});
  }
  void compact() {
    const auto& rocks = db->handles();
    for (auto* family : {rocks.raft, rocks.data})
      REQUIRE(rocks.db->CompactRange({}, family, nullptr, nullptr).ok());
  }

  /// Compacts the Raft log and starts erasing deleted data from disk, as a real
  /// node does.
  void begin_purge() {
    const auto tasks = db->purges().tasks();
    REQUIRE(tasks.size() == 1);
    write({.compact_to = tasks[0].through});
    REQUIRE(db->purges().is_ready(tasks[0]));
    REQUIRE(db->purges().begin(tasks));
  }
  progress step() {
    std::atomic<bool> stop{false};
    auto now = progress::working;
    const auto status = db->purges().step(stop, now);
    REQUIRE_MESSAGE(status, status.error_or({}).message);
    return now;
  }
  void finish_purge() {
    const auto until
      = std::chrono::steady_clock::now() + std::chrono::minutes{1};
    while (step() != progress::done) {
      if (std::chrono::steady_clock::now() > until)
        FAIL("the purge does not end");
      std::this_thread::yield();
    }
  }
  void purge() {
    begin_purge();
    finish_purge();
    CHECK(db->purges().tasks().empty());
  }

  /// Searches the bytes of all files, and every version of every row in the
  /// table files. Write-ahead logs are not compressed.
  bool has(const std::string& text) {
    bool found = false;
    for (const auto& file :
         std::filesystem::directory_iterator{dir.path() / "db"}) {
      std::ostringstream bytes;
      bytes << std::ifstream{file.path()}.rdbuf();
      found = found || bytes.str().find(text) != std::string::npos
              || (file.path().extension() == ".sst"
                  && table_has(file.path(), text));
    }
    return found;
  }

  bool table_has(const std::string& path, const std::string& text) {
    rocksdb::SstFileReader table{rocksdb::Options{}};
    if (!table.Open(path).ok()) {
      REQUIRE_FALSE(std::filesystem::exists(path));
      return false;
    }
    as_of moment;
    rocksdb::ReadOptions how;
    how.snapshot = &moment;
    for (; moment.change <= db->handles().db->GetLatestSequenceNumber();
         ++moment.change) {
      const std::unique_ptr<rocksdb::Iterator> row{table.NewIterator(how)};
      for (row->SeekToFirst(); row->Valid(); row->Next())
        if (row->value().ToStringView().find(text) != std::string::npos)
          return true;
    }
    return false;
  }

  void restart() {
    db.reset();
    db = open_good();
  }
  /// Restarts from the files that `kill -9` would leave.
  void crash() {
    const auto live = dir.path() / "db";
    const auto saved = dir.path() / "crashed";
    REQUIRE(db->log().sync());
    REQUIRE(db->handles().db->PauseBackgroundWork().ok());
    std::filesystem::copy(live, saved);
    REQUIRE(db->handles().db->ContinueBackgroundWork().ok());
    db.reset();
    std::filesystem::remove_all(live);
    std::filesystem::rename(saved, live);
    db = open_good();
  }
  void flush() {
    REQUIRE(db->handles().db->Flush({}, db->handles().data).ok());
  }
  stale_rows listed() const {
    return stale_list{db->handles(), shard}.read(UINT64_MAX);
  }
  std::string manifest_name() const {
    std::string name;
    std::ifstream{dir.path() / "db" / "CURRENT"} >> name;
    return name;
  }

  /// Returns the total size of the SST files that a purge creates.
  std::uint64_t measure_purge() {
    std::vector<rocksdb::LiveFileMetaData> before, after;
    db->handles().db->GetLiveFilesMetaData(&before);
    commit(start_purge{});
    purge();
    db->handles().db->GetLiveFilesMetaData(&after);
    std::uint64_t bytes = 0;
    for (const auto& file : after)
      if (std::ranges::count(before, file.name, &rocksdb::SstFileMetaData::name)
          == 0)
        bytes += file.size;
    return bytes;
  }

  /// Adds incompressible messages of 10 kB each.
  void add_history(int messages) {
    for (int i = 0; i < messages; ++i) {
      std::string body(10'000, ' ');
      std::ranges::generate(
        body, [&] { return static_cast<char>('a' + random() % 26); });
      test::applier{*db}(
        group,
        append_message{group, ann, std::to_string(random()), body, {}, id});
    }
  }

  std::minstd_rand random;
  std::unique_ptr<database> db = open_good();
};

/// Has 200 kB of history in each of the last two levels, like a large database.
/// Files are uncompressed, so that `has` finds the keys of tombstones too.
struct deep_node : purged_node {
  static constexpr std::uint64_t cheap_bytes = 50'000;

  deep_node() {
    const auto& rocks = db->handles();
    REQUIRE(rocks.db
              ->SetOptions(rocks.data, {{"compression", "kNoCompression"},
                                        {"disable_auto_compactions", "true"},
                                        {"max_bytes_for_level_base", "10000"}})
              .ok());
    while (shard_of(user) != shard)
      user = user_id{"u" + std::to_string(random())};
    commit(create_user{user, "xformername", "hash", 1});
    commit(set_profile{user, {}, "former about", 1});
    add_history(20);
    move_down(0, 5);
    add_history(20);
    move_down(5, 6);
    move_down(0, 5);
  }

  void move_down(std::size_t from, int to) {
    flush();
    const auto& rocks = db->handles();
    rocksdb::ColumnFamilyMetaData tree;
    rocks.db->GetColumnFamilyMetaData(rocks.data, &tree);
    std::vector<std::string> names;
    for (const auto& file : tree.levels.at(from).files)
      names.push_back(file.name);
    rocksdb::CompactionOptions how;
    how.compression = rocksdb::kNoCompression;
    REQUIRE(rocks.db->CompactFiles(how, rocks.data, names, to).ok());
  }

  user_id user{"u"};
};

} // namespace

TEST_CASE_FIXTURE(purged_node,
                  "a purge removes a deleted message from all files") {
  SUBCASE("from the write-ahead log") {}
  SUBCASE("from the last level") {
    compact();
  }
  delete_secret();
  CHECK(has(secret));
  CHECK_FALSE(db->purges().is_ready(db->purges().tasks().at(0)));
  CHECK(db->purges().states().at(0).pending);
  purge();
  CHECK_FALSE(has(secret));
  CHECK(has(harmless));
  CHECK_FALSE(db->purges().states().at(0).pending);
}

TEST_CASE_FIXTURE(purged_node,
                  "a purge removes the hash from which a text can be guessed") {
  const edit_message edit{group, ann, message_seq{2}, "a pin", id, "e"};
  const auto of_send = to_bytes(message_hash(secret, {}));
  const auto of_edit = to_bytes(content_hash(edit));
  commit(edit);
  compact();
  REQUIRE(has(of_send));
  REQUIRE(has(of_edit));
  SUBCASE("after a deletion") {
    for (const auto seq : {message_seq{1}, edit.target})
      commit(delete_message{group, ann, seq, id});
  }
  SUBCASE("after an edit") {
    for (const auto seq : {message_seq{1}, edit.target})
      commit(edit_message{group, ann, seq, "{}", id});
  }
  SUBCASE("after its expiry") {
    commit(expire_entries{group, message_seq{4}, snowflake::epoch_ms + 2});
  }
  commit(start_purge{});
  purge();
  CHECK_FALSE(has(of_send));
  CHECK_FALSE(has(of_edit));
}

TEST_CASE_FIXTURE(purged_node,
                  "a purge waits for a frozen state that has the text") {
  (void)db->snapshots().offer(shard, {}, 0);
  delete_secret();
  write({.compact_to = db->purges().tasks().at(0).through});
  compact(); // both versions of the row are in one file now
  begin_purge();
  CHECK(step() == progress::waiting);
  CHECK(has(secret));
  db->snapshots().expire(in_ms(limits::snapshot_idle_max) + 1);
  finish_purge();
  CHECK_FALSE(has(secret));
}

TEST_CASE_FIXTURE(
  purged_node, "a purge removes a received snapshot that was never installed") {
  const auto other = test::open_in_memory();
  test::applier{*other}(
    shard, {create_conversation{group, conv_kind::group, ann, "", {ann}, 1},
            append_message{group, ann, "1", secret, {}, id}});
  const auto meta = other->snapshots().offer(shard, {}, 0);
  chunk_rows chunk;
  REQUIRE(other->snapshots().read(shard, meta.index, "", 0, chunk));
  db->snapshots().begin(shard, meta);
  snapshot_store::staging how{};
  REQUIRE(db->snapshots().stage(shard, chunk.rows, how));
  delete_secret();
  const auto task = db->purges().tasks().at(0);
  write({.compact_to = task.through});
  // The purge must wait, because a snapshot transfer is still in progress.
  CHECK_FALSE(db->purges().is_ready(task));
  REQUIRE(db->snapshots().complete(shard));
  purge();
  CHECK_FALSE(has(secret));
}

TEST_CASE_FIXTURE(purged_node, "a node purges a replica that has moved away") {
  compact();
  REQUIRE(db->log().drop(shard));
  CHECK(has(secret));
  CHECK(db->purges().states() == std::vector{purge_state{shard, {}, true}});
  purge();
  CHECK_FALSE(has(secret));
  CHECK(db->purges().states().empty());
}

TEST_CASE_FIXTURE(purged_node, "an interrupted purge is repeated") {
  compact();
  delete_secret();
  begin_purge();
  CHECK(step() == progress::working);
  SUBCASE("by a failure") {}
  SUBCASE("by a restart") {
    restart();
  }
  SUBCASE("by the end of the replica") {
    REQUIRE(db->log().drop(shard));
    finish_purge();
  }
  purge();
  CHECK_FALSE(has(secret));
}

TEST_CASE_FIXTURE(purged_node,
                  "a purge keeps a row that a newer frozen state can see") {
  compact();
  commit(edit_message{group, ann, message_seq{1}, "second text", id, "e1"});
  commit(start_purge{});
  begin_purge();
  CHECK(step() == progress::working); // the second text is in a file now
  const auto meta = db->snapshots().offer(shard, {}, 0);
  commit(edit_message{group, ann, message_seq{1}, "third text", id, "e2"});
  while (step() == progress::working)
    continue;
  chunk_rows chunk;
  REQUIRE(db->snapshots().read(shard, meta.index, "", 0, chunk));
  CHECK(chunk.rows.find("second text") != std::string::npos);
  db->snapshots().expire(in_ms(limits::snapshot_idle_max) + 1);
  finish_purge();
  CHECK_FALSE(has(secret));
  CHECK(has("third text"));
}

TEST_CASE("with ten times the history, a purge writes at most twice as much") {
  const auto bytes_rewritten = [](int messages) {
    purged_node node;
    const auto& rocks = node.db->handles();
    REQUIRE(
      rocks.db->SetOptions(rocks.data, {{"target_file_size_base", "65536"}})
        .ok());
    node.add_history(messages);
    node.compact();
    node.commit(edit_message{group, ann, message_seq{1}, "{}", id, "edit"});
    return node.measure_purge();
  };
  CHECK(bytes_rewritten(200) <= 2 * bytes_rewritten(20));
}

TEST_CASE("a set with too many spans joins the closest, and loses no key") {
  span_set set;
  const auto keys = {"a1", "a3", "a5", "m1", "x1", "x3"};
  for (const auto* key : keys)
    set.add(key, key);
  CHECK_FALSE(set.overlaps("a2", "a2"));
  set.coarsen(4);
  CHECK(set.spans().size() == 3);
  CHECK_FALSE(set.overlaps("b", "l"));
  for (const auto* key : keys)
    CHECK(set.overlaps(key, key));
}

TEST_CASE("entries that wait for their job cannot be read") {
  const auto db = test::open_in_memory();
  test::applier apply{*db};
  const create_conversation creation{group, conv_kind::group, ann, "", {ann},
                                     1};
  const auto page = [&db] {
    return db->state().messages(group, {}, message_seq{~0ULL}, 10, true);
  };
  apply(group, creation);
  for (std::uint64_t i = 0; i < limits::job_step_entries + 5; ++i)
    apply(group, append_message{group, ann, std::to_string(i), "{}", {}, id});
  apply(group, delete_conversation{group, ann, true});
  CHECK(db->state().jobs(shard).size() == 1);
  CHECK(page().empty());
  apply(group, creation);
  CHECK(page().empty());
  apply(group, append_message{group, ann, "new", "{}", {}, id});
  CHECK(page().size() == 1);
}

TEST_CASE_FIXTURE(purged_node, "purging recent changes rewrites no history") {
  const message_seq seq{23};
  const std::string recent(200, 'r');
  add_history(20);
  compact();
  const auto send = [&](const std::string& text) {
    commit(append_message{group, ann, "new", text, {}, id});
    flush();
  };
  SUBCASE("an edit") {
    send(recent);
    commit(edit_message{group, ann, seq, "{}", id, "edit"});
  }
  SUBCASE("a deletion before a restart") {
    send(recent);
    commit(delete_message{group, ann, seq, id});
    restart();
  }
  SUBCASE("an edit before a crash") {
    send(recent);
    commit(edit_message{group, ann, seq, "{}", id, "edit"});
    crash();
  }
  SUBCASE("the reaction to a deleted message") {
    send("{}");
    commit(react_message{group, ann, seq, recent, true, id});
    flush();
    commit(delete_message{group, ann, seq, id});
  }
  SUBCASE("a draft") {
    commit(set_draft{group, ann, recent, 1});
    flush();
    commit(set_draft{group, ann, "", 2});
  }
  REQUIRE(has(recent));
  const auto manifest = manifest_name();
  CHECK(measure_purge() < deep_node::cheap_bytes);
  CHECK_FALSE(has(recent));
  CHECK(manifest_name() == manifest); // despite the purge's flushes
  CHECK(listed().values.spans().empty());
}

TEST_CASE_FIXTURE(deep_node, "a purged name is in no key or MANIFEST") {
  commit(set_profile{user, "Bea", "", 2});
  REQUIRE(has("ormername"));
  const auto manifest = manifest_name();
  CHECK(measure_purge() < cheap_bytes);
  CHECK_FALSE(has("ormername"));
  CHECK_FALSE(has("former about"));
  CHECK(manifest_name() != manifest);
  restart();
  // RocksDB 9 now compacts level 5, so `has` could miss the replaced files.
  const auto kept = db->state().messages(group, {}, message_seq{99}, 99, false);
  REQUIRE(kept.size() == 42);
  CHECK(kept[1].as<message_entry>()->body == harmless);
}

TEST_CASE_FIXTURE(deep_node, "an old message's edit rewrites only its level") {
  commit(edit_message{group, ann, message_seq{1}, "{}", id, "edit"});
  CHECK(measure_purge() < 200'000 + cheap_bytes);
  CHECK_FALSE(has(secret));
  CHECK_FALSE(has(to_bytes(message_hash(secret, {}))));
}

TEST_CASE_FIXTURE(deep_node, "a dropped replica is fully purged") {
  REQUIRE(db->log().drop(shard));
  purge();
  CHECK_FALSE(has(secret));
  CHECK_FALSE(has("ormername"));
}

TEST_CASE_FIXTURE(purged_node, "a purge finds what release 1.0 has deleted") {
  compact();
  const auto applied = db->state().applied(shard);
  delete_secret();
  // Release 1.0 would have left the list as it was before the deletion.
  rocksdb::WriteBatch batch;
  const stale_list list{db->handles(), shard};
  list.trim(batch, UINT64_MAX);
  list.mark_complete(batch, applied);
  REQUIRE(db->handles().db->Write({}, &batch).ok());
  restart();
  commit(append_message{group, ann, "3", harmless, {}, id});
  restart();
  purge();
  CHECK_FALSE(has(secret));
}

TEST_CASE_FIXTURE(purged_node, "a deletion during a purge stays on the list") {
  compact();
  delete_secret();
  begin_purge();
  commit(delete_message{group, ann, message_seq{2}, id});
  finish_purge();
  commit(start_purge{});
  purge();
  CHECK_FALSE(has(harmless));
}

TEST_CASE_FIXTURE(purged_node, "merging a long list loses no stale row") {
  const auto records_after_merge = [this](std::size_t records_max) {
    REQUIRE(db->purges().merge_stale_list(shard, records_max));
    const raft_keys keys{shard};
    int count = 0;
    const auto status = visit_rows(
      db->handles(), db->handles().raft, keys.stale_rows(0),
      keys.stale_rows(UINT64_MAX),
      [&](std::string_view, std::string_view) { return ++count > 0; });
    REQUIRE(status);
    return count;
  };
  compact();
  commit(delete_message{group, ann, message_seq{2}, id});
  commit(set_draft{group, ann, "a draft", 1});
  CHECK(records_after_merge(10) > 1);
  CHECK(records_after_merge(1) == 1);
  delete_secret();
  CHECK(records_after_merge(1) == 1);
  restart();
  CHECK(listed().keys.spans().empty()); // not the whole shard
  purge();
  CHECK_FALSE(has(secret));
  CHECK_FALSE(has(harmless));
  CHECK(records_after_merge(1) == 0);
}

TEST_CASE_FIXTURE(purged_node, "a new replica has nothing to purge") {
  const test::directory_fixture other;
  offline_store{*other.open_good()}.copy_shard(*db, shard);
  const auto copy = other.open_good();
  REQUIRE(copy->snapshots().sweep());
  CHECK(
    stale_list{copy->handles(), shard}.read(UINT64_MAX).keys.spans().empty());
}

TEST_CASE_FIXTURE(purged_node, "a run of expired messages is one range") {
  commit(expire_entries{group, message_seq{3}, snowflake::epoch_ms + 2});
  const data_keys keys{shard};
  const std::string first = keys.message(group, message_seq{1});
  const std::string last = keys.message(group, message_seq{2});
  CHECK(listed().values.spans().at(first) == last);
}

} // namespace purge_test
