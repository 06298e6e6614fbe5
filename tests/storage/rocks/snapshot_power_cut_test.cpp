// Cuts the power at each write while a replica receives a snapshot. Afterwards,
// the replica must have either the old state or the new state, never a mix, and
// must be able to continue.
#include "storage/rocks/database.hpp"
#include "storage/rocks/rocks_handles.hpp"
#include "tests/storage/rocks/power_cut_disk.hpp"
#include "tests/storage/rocks/snapshot_sides.hpp"

#include <doctest/doctest.h>
#include <rocksdb/db.h>

#include <map>
#include <memory>
#include <string>
#include <vector>

namespace caucus::test {
std::uint64_t seed(); // defined in tests/main.cpp
} // namespace caucus::test

namespace snapshot_power_cut_test {

using namespace caucus;
using namespace caucus::storage;
using test::snapshot_side;

namespace {

// Database rows by key. The keys omit the prefix that identifies the shard and
// the copy of its tables, so that rows can be compared across nodes.
using rows = std::map<std::string, std::string>;

const shard_id shard = snapshot_side::shard;

std::unique_ptr<database> open_on(rocksdb::Env* env) {
  return database::open({.dir = "/caucus"}, env).value_or(nullptr);
}

/// Returns the shard's rows. Checks that they all belong to one generation,
/// that is, to one copy of the shard's tables.
rows tables_of(const rocks_handles& handles) {
  rows found;
  data_generation only;
  std::unique_ptr<rocksdb::Iterator> at{
    handles.db->NewIterator({}, handles.data)};
  for (at->SeekToFirst(); at->Valid(); at->Next()) {
    auto place = generation_of(at->key().ToStringView());
    REQUIRE(place);
    CHECK(place->first == shard);
    if (place->second == data_generation{})
      continue; // skip the row that names the current generation
    if (only == data_generation{})
      only = place->second;
    CHECK(place->second == only);
    found.emplace(at->key().ToStringView().substr(6), at->value().ToString());
  }
  REQUIRE(at->status().ok());
  return found;
}

/// The node that sends the snapshot, with its Raft log and its tables.
struct other_node {
  other_node() {
    side.change("conf");
    side.make_group();
    for (int i = 0; i < 3; ++i)
      say();
    few = tables();
    for (int i = 0; i < 80; ++i)
      say();
    meta = side.snapshots.offer(shard, {}, 0);
    many = tables();
    chunk_rows next;
    do {
      auto after = next.last;
      REQUIRE(side.snapshots.read(shard, meta.index, after, 0, next));
      chunks.push_back(next.rows);
    } while (!next.complete);
    REQUIRE(chunks.size() == 2);
  }

  void say() { side.say(std::to_string(++said), 16 * 1024); }

  rows tables() { return tables_of(side.db->handles()); }

  snapshot_side side;
  int said = 0;
  rows few;  // the tables at entry 5
  rows many; // the tables at `meta`
  snapshot_meta meta;
  std::vector<std::string> chunks;
};

log_entry barrier(std::uint64_t index) {
  return test::entry_with(index, 1, entry_kind::barrier, "");
}

class life {
public:
  life(const other_node& other, test::cut_disk& disk)
    : other_(other), disk_(disk) {}

  /// Returns true if all steps finished before the power cut.
  bool run() {
    auto db = open_on(disk_.env());
    return db && begin(*db) && stage(*db) && install(*db) && go_on(*db)
           && drop(*db);
  }

  void check() {
    auto db = open_on(disk_.env());
    REQUIRE(db);
    REQUIRE(db->snapshots().sweep()); // cleans up after the crash
    shard_log found;
    auto status = db->log().load(shard, found);
    REQUIRE_MESSAGE(status, status.error_or({}).message);
    auto tables = tables_of(db->handles());
    if (found.replica == replica_id{}) {
      CHECK((!created_ || dropping_));
      CHECK(tables.empty());
      CHECK(found.entries.empty());
      CHECK(found.applied == log_index{});
      CHECK_FALSE(found.snapshot);
    } else if (found.snapshot) {
      CHECK(installing_);
      CHECK_FALSE(dropped_);
      check_new(found, tables);
    } else {
      CHECK_FALSE(installed_);
      check_old(found, tables);
    }
    if (found.replica != replica_id{} && !found.snapshot) {
      REQUIRE(stage(*db));
      REQUIRE(install(*db));
      REQUIRE(db->snapshots().sweep());
      CHECK(tables_of(db->handles()) == other_.many);
    }
  }

  std::uint64_t install_begin = 0;
  std::uint64_t install_end = 0;

private:
  bool begin(database& db) {
    if (!db.log().create(shard, replica_id{9}, nullptr))
      return false;
    created_ = true;
    log_write job{.shard = shard,
                  .state = hard_state{log_term{1}, replica_id{}},
                  .entries
                  = {test::entry_with(1, 1, entry_kind::change, "conf")}};
    if (!db.log().write(std::span{&job, 1}) || !db.log().sync())
      return false;
    std::vector<apply_request> requests{{shard, job.entries}};
    std::vector<std::vector<applied_entry>> out;
    if (!db.writer().apply(requests, out))
      return false;
    for (int i = 0; i < 4; ++i) { // entries 2 to 5, as on the other node
      auto entry
        = i == 0 ? snapshot_side::making(2)
                 : snapshot_side::saying(i + 2, std::to_string(i), 16 * 1024);
      job = {.shard = shard, .entries = {entry}};
      requests = {{shard, {entry}}};
      if (!db.log().write(std::span{&job, 1}) || !db.log().sync()
          || !db.writer().apply(requests, out))
        return false;
    }
    return true;
  }

  bool stage(database& db) {
    db.snapshots().begin(shard, other_.meta);
    snapshot_store::staging how{};
    for (const auto& chunk : other_.chunks)
      if (!db.snapshots().stage(shard, chunk, how))
        return false;
    return db.snapshots().complete(shard).has_value();
  }

  // Syncs the received snapshot rows first, as a write to another shard might.
  // The power cut can then lose only the writes that install the snapshot.
  bool install(database& db) {
    if (!db.log().sync())
      return false;
    install_begin = disk_.steps();
    installing_ = true;
    std::vector<log_write> job{{.shard = shard, .install = other_.meta}};
    if (!db.log().write(job) || !db.log().sync())
      return false;
    installed_ = true;
    install_end = disk_.steps();
    return true;
  }

  bool go_on(database& db) {
    if (!db.snapshots().sweep())
      return false;
    const auto index = other_.meta.index.value() + 1;
    std::vector<log_write> job{{.shard = shard, .entries = {barrier(index)}}};
    if (!db.log().write(job) || !db.log().sync())
      return false;
    appended_ = true;
    std::vector<apply_request> requests{{shard, {barrier(index)}}};
    std::vector<std::vector<applied_entry>> out;
    return db.writer().apply(requests, out)
           && db.handles().db->Flush({}, db.handles().data).ok();
  }

  bool drop(database& db) {
    dropping_ = true;
    if (!db.log().drop(shard))
      return false;
    dropped_ = true;
    return true;
  }

  void check_new(const shard_log& found, const rows& tables) const {
    CHECK(*found.snapshot == other_.meta);
    CHECK(tables == other_.many);
    auto index = other_.meta.index.value();
    CHECK(found.applied.value() >= index);
    CHECK(found.applied.value() <= index + found.entries.size());
    CHECK(found.entries.size() <= 1);
    if (appended_)
      CHECK(found.entries.size() == 1);
    if (!found.entries.empty())
      CHECK(found.entries[0].index.value() == index + 1);
  }

  void check_old(const shard_log& found, const rows& tables) const {
    CHECK(found.applied <= log_index{5});
    if (found.applied == log_index{5})
      CHECK(tables == other_.few);
    if (found.applied <= log_index{1})
      CHECK(tables.empty());
  }

  const other_node& other_;
  test::cut_disk& disk_;
  bool created_ = false; // known to be durable
  bool installing_ = false;
  bool installed_ = false; // known to be durable
  bool appended_ = false;
  bool dropping_ = false;
  bool dropped_ = false; // known to be durable
};

/// Runs the scenario with a power cut at write `cut`, and checks the recovery.
/// Returns whether the scenario finished before the cut.
bool live_and_check(const other_node& other, std::uint64_t cut,
                    std::uint64_t seed) {
  test::cut_disk disk{seed};
  disk.cut_at(cut);
  life before{other, disk};
  auto finished = before.run() && !disk.is_cut();
  disk.reboot();
  // The power fails again while the log is replayed.
  disk.cut_at(1 + cut % 29);
  open_on(disk.env()).reset();
  disk.reboot();
  before.check();
  return finished;
}

} // namespace

TEST_CASE(
  "a power cut at any write of an install leaves the old or the new tables") {
  MESSAGE("seed ", test::seed());
  other_node other;
  std::uint64_t cut = 0;
  for (auto finished = false; !finished;) {
    ++cut;
    CAPTURE(cut);
    REQUIRE(cut < 10'000);
    finished = live_and_check(other, cut, test::seed() + cut);
  }
  MESSAGE("cut at each of ", cut - 1, " writes");
  CHECK(cut > 30);
}

TEST_CASE("an incomplete install is undone, wherever it stopped") {
  MESSAGE("seed ", test::seed());
  other_node other;
  test::cut_disk whole{test::seed()};
  life untroubled{other, whole};
  REQUIRE(untroubled.run());
  // Also cut the power just before and after the snapshot is installed, because
  // the timing of background writes varies.
  const auto begin = untroubled.install_begin - 1;
  for (auto cut = begin; cut <= untroubled.install_end + 1; ++cut)
    for (std::uint64_t round = 0; round < 4; ++round) {
      CAPTURE(cut);
      CAPTURE(round);
      live_and_check(other, cut, test::seed() + 1000 * round + cut);
    }
}

} // namespace snapshot_power_cut_test
