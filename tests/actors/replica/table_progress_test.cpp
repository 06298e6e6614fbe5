// Tests the order of applying Raft log entries and installing snapshots.
#include "actors/replica/table_progress.hpp"

#include <doctest/doctest.h>

namespace table_progress_test {

using namespace caucus;

namespace {

log_entry entry(std::uint64_t index) {
  return {log_index{index}, log_term{3}, entry_kind::command,
          std::make_shared<const std::string>()};
}

snapshot_meta meta(std::uint64_t index) {
  return {log_index{index}, log_term{5}, "members", log_index{1}};
}

/// Returns the progress of a replica that has applied Raft log entry 10.
/// Entries 11 and 12 are committed, and 11 is being applied.
table_progress busy() {
  shard_log found;
  found.applied = log_index{10};
  table_progress tables{found};
  CHECK(tables.committed(log_index{12}));
  tables.send(entry(11));
  return tables;
}

} // namespace

TEST_CASE("committed entries are applied one after the other") {
  auto tables = busy();
  CHECK_FALSE(tables.committed(log_index{12}));
  CHECK(tables.entry_due());
  tables.send(entry(12));
  CHECK_FALSE(tables.entry_due());
  CHECK(tables.finish(log_index{11}).term == log_term{3});
  CHECK_FALSE(tables.idle());
  tables.finish(log_index{12});
  CHECK(tables.idle());
  CHECK(tables.applied() == log_index{12});
  CHECK(tables.applied_term() == log_term{3});
}

TEST_CASE("one snapshot is taken at a time") {
  auto tables = busy();
  REQUIRE(tables.may_take());
  tables.take();
  CHECK_FALSE(tables.may_take());
  CHECK(tables.taken(log_index{10}));
  CHECK(tables.snapshot() == log_index{10});
  CHECK(tables.may_take());
}

TEST_CASE("new tables replace the old ones once the applier is idle") {
  auto tables = busy();
  REQUIRE(tables.fetch());
  CHECK_FALSE(tables.fetch()); // one snapshot transfer at a time
  tables.fetched(meta(50));
  CHECK(tables.has_fetched(meta(50)));
  CHECK_FALSE(tables.has_fetched(meta(51)));
  CHECK(tables.install() == nullptr); // Raft has not accepted the snapshot yet
  tables.take();
  tables.accept(meta(50));
  // No more log entries are applied to tables that the snapshot will replace.
  CHECK_FALSE(tables.entry_due());
  CHECK_FALSE(tables.taken(log_index{10}));
  CHECK(tables.install() == nullptr); // entry 11 is still being applied
  tables.finish(log_index{11});
  REQUIRE(tables.install() != nullptr);
  CHECK(tables.install() == nullptr); // a snapshot is installed only once
  CHECK_FALSE(tables.fetch());
  CHECK(tables.installed() == meta(50));
  CHECK(tables.applied() == log_index{50});
  CHECK(tables.snapshot() == log_index{50});
  CHECK_FALSE(tables.replaced());
  CHECK_FALSE(tables.entry_due());
}

TEST_CASE("an abandoned snapshot transfer can restart") {
  auto tables = busy();
  REQUIRE(tables.fetch());
  CHECK(tables.fetching());
  tables.fetch_failed();
  CHECK(tables.fetch());
  tables.fetched(meta(50));
  CHECK(tables.fetch()); // a newer snapshot is offered
  CHECK_FALSE(tables.has_fetched(meta(50)));
}

} // namespace table_progress_test
