// Tests that Raft commands that can wait share log entries and disk syncs.
#include "actors/connection/receipt_pace.hpp"
#include "actors/services/deferral_clock.hpp"
#include "tests/fixtures/cluster/replica_node.hpp"

#include <doctest/doctest.h>

namespace deferral_test {

using namespace caucus;
using namespace caucus::test;

struct busy_node : replica_node {
  static constexpr std::uint16_t shards = 8;

  busy_node() {
    services->now = [this] { return wall_ms; };
    for (std::uint16_t i = 0; i < shards; ++i)
      add(shard_id{i});
    const auto before = syncs();
    for (int i = 0; i < limits::deferral_burst; ++i)
      write(true);
    REQUIRE(syncs() - before == std::uint64_t{limits::deferral_burst});
  }

  /// Proposes a command to the next shard.
  void write(bool can_wait) {
    const shard_id shard{static_cast<std::uint16_t>(written++ % shards)};
    auto proposal = to(shard, set_last_seen{user_id{"ann"}, 1});
    proposal.can_wait = can_wait;
    tell(replicas->at(shard), proposal);
    run();
  }

  void pass(std::chrono::milliseconds time) {
    wall_ms += time.count();
    advance(time);
  }

  std::uint64_t syncs() const { return log_stats->jobs_per_batch.count(); }

  unix_ms wall_ms = 0;
  std::size_t written = 0;
};

TEST_CASE_FIXTURE(busy_node, "a message and four deferred commands take at "
                             "most 1.3 syncs at 20 messages per second") {
  const auto before = syncs();
  for (int i = 0; i < 40; ++i) {
    for (const bool can_wait : {false, true, true, true, true})
      write(can_wait);
    pass(std::chrono::milliseconds{50});
  }
  CHECK(syncs() - before >= 40);
  CHECK(syncs() - before <= 52);
}

TEST_CASE_FIXTURE(busy_node, "a deferred command is written by the next tick, "
                             "or when the node stops") {
  const auto before = syncs();
  write(true);
  CHECK(syncs() == before);
  SUBCASE("the tick") {
    pass(limits::deferral_tick);
  }
  SUBCASE("shutdown") {
    services->status.stopping = true;
    for (const auto& [shard, replica] : *replicas)
      tell(replica, caf::tick_atom_v);
    run();
  }
  CHECK(syncs() == before + 1);
}

TEST_CASE("deadlines follow the wall clock, until the node is quiet again") {
  deferral_clock clock;
  for (int i = 0; i < 1000; ++i)
    CHECK(clock.defer(7, 10'400).has_value() == (i >= limits::deferral_burst));
  CHECK(clock.defer(50, 0).value_or(0) == 107); // despite a clock jump
  CHECK(clock.defer(107, 10'500).value_or(0) == 607);
  CHECK_FALSE(clock.defer(1000 + in_ms(limits::deferral_cooldown), 0));
}

TEST_CASE("receipts are not deferred while a client awaits each one") {
  receipt_pace pace;
  for (unsigned i = 0; i < 10; ++i) {
    CHECK(pace.begin(i) == (i < limits::awaited_receipt_streak));
    pace.finish(i);
  }
  for (std::size_t i = 0; i <= limits::deferred_receipts_max; ++i)
    CHECK(pace.begin(1000) == (i < limits::deferred_receipts_max));
}

} // namespace deferral_test
