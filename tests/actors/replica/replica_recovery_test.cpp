// Tests how a replica restarts, takes snapshots and compacts its log.
#include "tests/fixtures/cluster/replica_node.hpp"
#include "tests/fixtures/shard_names.hpp"

#include <doctest/doctest.h>

namespace replica_recovery_test {

using namespace caucus;
using caucus::test::replica_node;
using caucus::test::user_in;

namespace {

const shard_id shard{5};

create_user user(std::size_t n, std::string hash = "hash") {
  return {user_in(shard, n), "name", std::move(hash), 1};
}

/// Writes entries directly to the Raft log, like a node that crashes after
/// syncing entries but before applying them.
void write_unapplied(test::shard_disk& disk, std::uint64_t count) {
  const auto found = disk.load(shard);
  auto index = found.entries.back().index.value();
  log_write write;
  write.shard = shard;
  for (std::uint64_t i = 0; i < count; ++i) {
    const std::vector<std::string> commands{encode_command(user(i))};
    write.entries.push_back(
      {log_index{++index}, found.state.term, entry_kind::command,
       std::make_shared<const std::string>(encode_batch(commands))});
  }
  REQUIRE(disk.db->log().write(std::span{&write, 1}));
}

} // namespace

TEST_CASE_FIXTURE(replica_node, "answered proposals survive a restart") {
  auto replica = add(shard);
  for (std::size_t i = 0; i < 20; ++i)
    CHECK(ask<apply_result>(replica, to(shard, user(i))));
  restart();
  for (std::size_t i = 0; i < 20; ++i) {
    const auto again
      = ask<apply_result>(replicas->at(shard), to(shard, user(i)));
    REQUIRE(again);
    CHECK(again->error == errc::user_exists);
  }
  CHECK(ask<apply_result>(replicas->at(shard), to(shard, user(20))));
}

TEST_CASE_FIXTURE(replica_node, "after a restart, unapplied log entries are "
                                "applied before the replica is ready") {
  add(shard);
  write_unapplied(disk, 100);
  CHECK_FALSE(disk.db->state().user(user_in(shard, 99)));
  restart();
  CHECK(disk.db->state().user(user_in(shard, 99)));
  REQUIRE_FALSE(outbox_worker_got().leaderships.empty());
  CHECK(outbox_worker_got().leaderships.back().applied_all);
  const auto found = disk.load(shard);
  CHECK(found.applied == found.entries.back().index);
}

TEST_CASE_FIXTURE(replica_node, "a long log is replayed in parts") {
  add(shard);
  const auto found = disk.load(shard);
  auto index = found.entries.back().index.value();
  const std::string large(limits::log_read_bytes_max / 4, 'x');
  for (std::size_t i = 0; i < 12; ++i) {
    log_write write;
    write.shard = shard;
    const std::vector<std::string> commands{encode_command(user(i, large))};
    write.entries.push_back(
      {log_index{++index}, found.state.term, entry_kind::command,
       std::make_shared<const std::string>(encode_batch(commands))});
    REQUIRE(disk.db->log().write(std::span{&write, 1}));
  }
  disk.log->reads = 0;
  restart();
  CHECK(disk.log->reads >= 3);
  CHECK(disk.db->state().user(user_in(shard, 11)));
  CHECK(outbox_worker_got().leaderships.back().applied_all);
}

TEST_CASE_FIXTURE(replica_node, "new entries are applied from memory") {
  auto replica = add(shard);
  disk.log->reads = 0;
  CHECK(ask<apply_result>(replica, to(shard, user(0))));
  CHECK(disk.log->reads == 0);
}

TEST_CASE_FIXTURE(replica_node, "many entries cause a snapshot and a "
                                "compaction, and the replica can restart") {
  auto replica = add(shard);
  const auto count = limits::snapshot_every_entries + 100;
  for (std::uint64_t i = 0; i < count; ++i)
    REQUIRE(ask<apply_result>(replica, to(shard, user(i))));
  auto found = disk.load(shard);
  REQUIRE(found.snapshot);
  CHECK(found.snapshot->index.value() >= limits::snapshot_every_entries);
  CHECK(found.snapshot->configuration_index == log_index{1});
  CHECK(found.entries.front().index.value()
        == found.snapshot->index.value() - limits::log_trailing_entries_alone
             + 1);
  // The snapshot is recorded before the entries that it replaces are deleted.
  std::vector<std::string> order;
  for (const auto& one : disk.log->written) {
    if (one.snapshot)
      order.push_back("snapshot");
    if (one.compact_to)
      order.push_back("compact");
  }
  CHECK(order == std::vector<std::string>{"snapshot", "compact"});
  restart();
  CHECK(outbox_worker_got().leaderships.back().applied_all);
  const auto again = ask<apply_result>(replicas->at(shard), to(shard, user(0)));
  REQUIRE(again);
  CHECK(again->error == errc::user_exists);
}

} // namespace replica_recovery_test
