// Simulates a power failure at each write. Synced data must survive, the Raft
// log must have no gap, and replaying it must restore lost table writes.
#include "model/snowflake.hpp"
#include "storage/rocks/database.hpp"
#include "storage/rocks/rocks_handles.hpp"
#include "tests/fixtures/map_rows.hpp"
#include "tests/storage/rocks/power_cut_disk.hpp"
#include "tests/storage/store_fixture.hpp"

#include <doctest/doctest.h>
#include <rocksdb/db.h>

#include <algorithm>
#include <map>
#include <string>
#include <vector>

namespace caucus::test {
std::uint64_t seed(); // defined in tests/main.cpp
} // namespace caucus::test

namespace power_cut_test {

using namespace caucus;
using namespace caucus::storage;

namespace {

using rows = test::map_rows::rows;

std::unique_ptr<database> open_on(rocksdb::Env* env) {
  return database::open({.dir = "/caucus"}, env).value_or(nullptr);
}

// Returns all rows, except the applied indexes.
rows tables_of(database& db) {
  rows all;
  const auto& handles = db.handles();
  std::unique_ptr<rocksdb::Iterator> at{
    handles.db->NewIterator({}, handles.data)};
  for (at->SeekToFirst(); at->Valid(); at->Next())
    if (table_of(at->key().ToStringView()) != data_table::shard_state)
      all.emplace(at->key().ToString(), at->value().ToString());
  REQUIRE(at->status().ok());
  return all;
}

/// The test's record of what it has written to one shard.
struct shard_story {
  conv_id conv;
  std::vector<log_entry> log{}; // log[0] has Raft index 1
  /// For each Raft log index, every payload that was ever written there.
  std::map<std::uint64_t, std::vector<std::string>> versions{};
  std::uint64_t certain = 0; // the last log index known to be durable
  std::uint64_t applied = 0;
  std::uint64_t applied_certain = 0;

  [[nodiscard]] shard_id shard() const { return shard_of(conv); }

  log_entry next(std::uint64_t term, const std::string& cid) {
    user_id ann{"ann"};
    auto index = log.size() + 1;
    auto id = snowflake::make(snowflake::epoch_ms + 1000, node_id{1}, index);
    auto entry = test::entry_of(
      index, term,
      {create_conversation{conv, conv_kind::group, ann, "", {ann}, 7},
       append_message{conv, ann, cid, std::string(50, 'x'), {}, id}});
    log.push_back(entry);
    versions[index].push_back(*entry.payload);
    return entry;
  }
};

/// Runs a node until the power fails.
class life {
public:
  /// Returns true if all steps finished before the power cut.
  bool run(rocksdb::Env* env) {
    auto db = open_on(env);
    if (!db || !begin(*db))
      return false;
    for (int round = 2; round <= 12; ++round) {
      if (!append(*db, round) || !apply(*db) || !tidy_up(*db, round))
        return false;
    }
    return true;
  }

  /// Checks what the node finds after the restart.
  void check(rocksdb::Env* env) {
    const auto db = database::open({.dir = "/caucus"}, env).value();
    CHECK(db->handles().db->GetLatestSequenceNumber() >= synced);
    if (named)
      CHECK(db->node().get("name") == "n1");
    rows prefix;
    rows whole;
    std::vector<apply_request> missing;
    for (const auto& story : stories)
      check_shard(*db, story, prefix, whole, missing);
    CHECK(tables_of(*db) == prefix);
    std::vector<std::vector<applied_entry>> out;
    REQUIRE(db->writer().apply(missing, out));
    CHECK(tables_of(*db) == whole);
  }

private:
  bool begin(database& db) {
    if (!db.node().put("name", "n1"))
      return false;
    named = true;
    for (auto& story : stories) {
      auto first = story.next(1, "first");
      if (!db.log().create(story.shard(), replica_id{9}, &first))
        return false;
      story.certain = 1;
    }
    return true;
  }

  bool append(database& db, int round) {
    std::vector<log_write> writes;
    for (auto& story : stories) {
      auto& write = writes.emplace_back(log_write{.shard = story.shard()});
      if (round % 4 == 0)
        replace_last(story, write);
      auto term = static_cast<std::uint64_t>(round);
      write.state = hard_state{log_term{term}, replica_id{9}};
      write.entries.push_back(story.next(term, std::to_string(round)));
    }
    return db.log().write(writes) && sync(db);
  }

  // Replaces the last Raft log entry unless it is applied, as a follower does
  // with an old leader's entry.
  static void replace_last(shard_story& story, log_write& write) {
    auto index = story.log.size();
    if (story.applied >= index)
      return;
    story.certain = std::min(story.certain, index - 1);
    story.log.pop_back();
    write.truncate_from = log_index{index};
  }

  bool sync(database& db) {
    const auto written = db.handles().db->GetLatestSequenceNumber();
    if (!db.log().sync())
      return false;
    synced = written;
    for (auto& story : stories) {
      story.certain = story.log.size();
      story.applied_certain = story.applied;
    }
    return true;
  }

  // Applies all but the newest Raft log entry, which may still be replaced.
  bool apply(database& db) {
    std::vector<apply_request> requests;
    for (auto& story : stories) {
      auto& request = requests.emplace_back(apply_request{story.shard(), {}});
      for (auto i = story.applied; i + 1 < story.certain; ++i)
        request.entries.push_back(story.log[i]);
    }
    std::vector<std::vector<applied_entry>> out;
    if (!db.writer().apply(requests, out))
      return false;
    for (std::size_t i = 0; i < stories.size(); ++i)
      stories[i].applied += requests[i].entries.size();
    return true;
  }

  // Depending on `round`, flushes the tables, compacts the Raft log, or purges
  // deleted data from disk.
  bool tidy_up(database& db, int round) {
    const auto& handles = db.handles();
    if (round == 5 && !handles.db->Flush({}, handles.data).ok())
      return false;
    if (round == 9 && !handles.db->Flush({}, handles.raft).ok())
      return false;
    if (round != 7)
      return true;
    std::vector<log_write> writes;
    for (auto& story : stories) {
      log_index applied{story.applied};
      writes.push_back(
        {.shard = story.shard(),
         .snapshot = snapshot_meta{applied, log_term{1}, "c", log_index{1}},
         .compact_to = applied});
    }
    return db.log().write(writes) && purge(db);
  }

  // Purges deleted data before the Raft log compaction and the table writes
  // have been synced to disk.
  bool purge(database& db) const {
    const auto [first, second]
      = std::minmax({stories[0].shard(), stories[1].shard()});
    auto status = db.purges().begin({{first}, {second}});
    std::atomic<bool> stop{false};
    // Stop after the `working` phase: the purge then only waits for RocksDB to
    // delete the old files.
    auto now = purge_store::progress::working;
    while (status && now == purge_store::progress::working)
      status = db.purges().step(stop, now);
    return status.has_value();
  }

  static void check_shard(database& db, const shard_story& story, rows& prefix,
                          rows& whole, std::vector<apply_request>& missing) {
    shard_log found;
    auto status = db.log().load(story.shard(), found); // detects gaps
    REQUIRE_MESSAGE(status, status.error_or({}).message);
    if (story.certain > 0)
      CHECK(found.replica == replica_id{9});
    auto applied = found.applied.value();
    CHECK(applied >= story.applied_certain);
    CHECK(applied <= story.certain);
    auto compacted = found.snapshot ? found.snapshot->index.value() : 0;
    CHECK(compacted <= applied);
    auto last
      = found.entries.empty() ? compacted : found.entries.back().index.value();
    CHECK(last >= story.certain);
    CHECK(last >= applied);
    auto log = whole_log(db, story, compacted, last);
    prefix.merge(replay(story.shard(), log, applied));
    whole.merge(replay(story.shard(), log, last));
    missing.push_back({story.shard(), {log.begin() + applied, log.end()}});
  }

  // Returns the whole log: the compacted entries from the test's record, then
  // the entries on disk.
  static std::vector<log_entry> whole_log(database& db,
                                          const shard_story& story,
                                          std::uint64_t compacted,
                                          std::uint64_t last) {
    std::vector<log_entry> log{story.log.begin(),
                               story.log.begin() + compacted};
    std::vector<log_entry> rest;
    REQUIRE(db.log().read(story.shard(), log_index{compacted + 1},
                          log_index{last}, 1 << 20, rest));
    REQUIRE(log.size() + rest.size() == last);
    for (auto& entry : rest) {
      auto index = entry.index.value();
      const auto& known = story.versions.at(index);
      CHECK(std::count(known.begin(), known.end(), *entry.payload) > 0);
      if (index <= story.certain)
        CHECK(*entry.payload == *story.log[index - 1].payload);
      log.push_back(std::move(entry));
    }
    return log;
  }

  // Computes the expected tables after the first `count` Raft log entries,
  // without RocksDB.
  static rows replay(shard_id shard, const std::vector<log_entry>& log,
                     std::uint64_t count) {
    test::machine_fixture machine{shard};
    for (std::uint64_t i = 0; i < count; ++i) {
      auto commands = decode_batch(*log[i].payload).value();
      state_machine entry{machine.view, shard, first_generation};
      for (const auto& one : commands)
        entry.apply(one, log[i].index);
      machine.end_batch();
    }
    return machine.rows.committed;
  }

  std::vector<shard_story> stories{{.conv = conv_id{"g:1"}},
                                   {.conv = conv_id{"g:2"}}};
  bool named = false;
  // The last RocksDB sequence number that was synced.
  std::uint64_t synced = 0;
};

} // namespace

TEST_CASE("a power cut at any write loses no synced data") {
  MESSAGE("seed ", test::seed());
  REQUIRE(shard_of(conv_id{"g:1"}) != shard_of(conv_id{"g:2"}));
  std::uint64_t cut = 0;
  for (auto finished = false; !finished;) {
    ++cut;
    CAPTURE(cut);
    REQUIRE(cut < 10'000);
    test::cut_disk disk{test::seed() + cut};
    disk.cut_at(cut);
    life before;
    finished = before.run(disk.env()) && !disk.is_cut();
    disk.reboot();
    // The power fails again while the log is replayed.
    disk.cut_at(1 + cut % 29);
    open_on(disk.env()).reset();
    disk.reboot();
    before.check(disk.env());
  }
  MESSAGE("cut at each of ", cut - 1, " writes");
  CHECK(cut > 50);
}

TEST_CASE("a power cut between a new WAL and its flush damages nothing") {
  for (std::uint64_t seed = 0; seed < 8; ++seed) {
    test::cut_disk disk{seed};
    {
      const auto db = open_on(disk.env());
      const auto& handles = db->handles();
      REQUIRE(db->node().put("name", "n1"));
      REQUIRE(handles.db->Flush({}, handles.node).ok());
      REQUIRE(handles.db->PauseBackgroundWork().ok());
      REQUIRE(handles.db->Delete({}, handles.raft, std::string(500, 'x')).ok());
      rocksdb::FlushOptions later;
      later.wait = false;
      REQUIRE(handles.db->Flush(later, handles.raft).ok());
      // Make RocksDB write its MANIFEST file, as a compaction would if it
      // finished at this moment.
      REQUIRE(
        handles.db->SetOptions(handles.data, {{"max_write_buffer_number", "4"}})
          .ok());
      disk.cut_at(0);
    }
    disk.reboot();
    const auto opened = database::open({.dir = "/caucus"}, disk.env());
    CHECK_MESSAGE(opened, opened.error_or(""));
  }
}

TEST_CASE("the simulated disk loses the same bytes, whichever synced files "
          "exist") {
  const auto bytes_kept = [](std::uint64_t seed, bool has_obsolete_file) {
    test::cut_disk disk{seed};
    const auto write = [&](const char* name, bool sync) {
      return rocksdb::WriteStringToFile(disk.env(), std::string(1000, 'x'),
                                        name, sync);
    };
    if (has_obsolete_file)
      REQUIRE(write("/1.sst", true).ok());
    REQUIRE(write("/2.log", false).ok());
    disk.reboot();
    std::uint64_t size = 0;
    REQUIRE(disk.env()->GetFileSize("/2.log", &size).ok());
    return size;
  };
  for (std::uint64_t seed = 0; seed < 10; ++seed)
    CHECK(bytes_kept(seed, true) == bytes_kept(seed, false));
}

} // namespace power_cut_test
