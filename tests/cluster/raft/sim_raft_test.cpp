// Runs several simulated voters and checks Raft's invariants.
#include "tests/fixtures/simulator/sim_scenarios.hpp"

#include <doctest/doctest.h>

#include <algorithm>
#include <cstdlib>
#include <string>

using namespace caucus;
using namespace caucus::test;

namespace caucus::test {

std::uint64_t seed(); // defined in tests/main.cpp; `--seed`, default 1

} // namespace caucus::test

namespace sim_raft_test {

namespace {

/// The environment variable `CAUCUS_SEED` has priority over `--seed`.
std::uint64_t first_seed() {
  const char* text = std::getenv("CAUCUS_SEED");
  return text != nullptr ? std::strtoull(text, nullptr, 10) : seed();
}

std::size_t seeds(std::size_t usual) {
  const char* text = std::getenv("CAUCUS_SEEDS");
  return text != nullptr ? std::strtoull(text, nullptr, 10) : usual;
}

std::string command(int i) {
  return "command " + std::to_string(i);
}

} // namespace

TEST_CASE("three voters elect one leader and replicate commands") {
  sim_raft sim{first_seed()};
  auto leader = sim.elect();
  REQUIRE(leader.has_value());
  for (int i = 0; i < 30; ++i) {
    CHECK(sim.submit(*leader, command(i)));
    sim.run(30);
  }
  sim.run(1000);
  CHECK(sim.acknowledged().size() == 30);
  CHECK(sim.converged());
  CHECK(sim.failure() == "");
  auto followers = (*leader + 1) % sim.size();
  CHECK_FALSE(sim.submit(followers, "not here"));
}

TEST_CASE(
  "a crashed leader loses its unsynced entries, and the others continue") {
  for (auto s = first_seed(), end = s + 5; s < end; ++s) {
    sim_raft sim{s};
    auto old = sim.elect();
    REQUIRE(old.has_value());
    for (int i = 0; i < 20; ++i)
      sim.submit(*old, command(i));
    sim.crash(*old);
    auto fresh = sim.elect();
    REQUIRE(fresh.has_value());
    CHECK(*fresh != *old);
    CHECK(sim.submit(*fresh, "after"));
    sim.run(500);
    CHECK(sim.acknowledged().count("after") == 1);
    sim.check_end();
    CHECK(sim.failure() == "");
  }
}

TEST_CASE("G15: the only server with the last entry becomes leader at its "
          "first timeout") {
  constexpr mono_ms two_timeouts
    = 2 * std::chrono::milliseconds{limits::raft_election}.count();
  for (auto s = first_seed(), end = s + 50; s < end; ++s) {
    CAPTURE(s);
    sim_raft sim{s};
    auto old = sim.elect();
    REQUIRE(old.has_value());
    sim.run(1000);
    const auto behind = (*old + 1) % 3;
    sim.cut(*old, behind);
    REQUIRE(sim.submit(*old, "known to two"));
    REQUIRE(sim.run_until_true(
      400, [&] { return sim.acknowledged().count("known to two") == 1; }));
    sim.crash(*old);
    CHECK(sim.run_until_true(two_timeouts + 100,
                             [&] { return sim.leader().has_value(); }));
    sim.check_end();
    CHECK(sim.failure() == "");
  }
}

TEST_CASE("G16: two simultaneous candidates do not split the votes") {
  constexpr mono_ms two_timeouts
    = 2 * std::chrono::milliseconds{limits::raft_election}.count();
  for (auto s = first_seed(), end = s + 50; s < end; ++s) {
    CAPTURE(s);
    sim_raft sim{s};
    auto old = sim.elect();
    REQUIRE(old.has_value());
    sim.run(1000);
    sim.slow(60); // each candidate learns late of the other
    sim.crash(*old);
    CHECK(sim.run_until_true(two_timeouts + 300,
                             [&] { return sim.leader().has_value(); }));
    sim.check_end();
    CHECK(sim.failure() == "");
  }
}

TEST_CASE("a leader whose links close is replaced long before a timeout") {
  for (auto s = first_seed(), end = s + 50; s < end; ++s) {
    CAPTURE(s);
    sim_raft sim{s};
    auto old = sim.elect();
    REQUIRE(old.has_value());
    sim.run(1000);
    sim.isolate(*old);
    sim.crash(*old);
    sim.run(50); // the leader's last messages arrive before its links close
    sim.close_links(*old);
    CHECK(sim.run_until_true(300, [&] { return sim.leader().has_value(); }));
    sim.check_end();
    CHECK(sim.failure() == "");
  }
}

TEST_CASE("one follower's false alarm does not end a term") {
  sim_raft sim{first_seed()};
  const auto old = sim.elect();
  REQUIRE(old.has_value());
  sim.run(1000);
  const auto term = sim.node(*old).peer->current_term();
  const auto follower = (*old + 1) % 3;
  sim.cut(*old, follower);
  sim.node(follower).peer->suspect_leader(sim.now());
  sim.run(500);
  sim.heal();
  sim.run(3000);
  CHECK(sim.leader() == old);
  CHECK(sim.node(*old).peer->current_term() == term);
}

TEST_CASE("a leader that is cut off acknowledges nothing and steps down") {
  sim_raft sim{first_seed()};
  auto old = sim.elect();
  REQUIRE(old.has_value());
  sim.isolate(*old);
  sim.submit(*old, "lost");
  sim.run(6000);
  CHECK(sim.acknowledged().count("lost") == 0);
  CHECK(sim.node(*old).peer->current_role() != replication::role::leader);
  auto fresh = sim.elect();
  REQUIRE(fresh.has_value());
  CHECK(*fresh != *old);
  sim.check_end();
  CHECK(sim.failure() == "");
}

TEST_CASE("nothing is acknowledged without a quorum") {
  sim_raft sim{first_seed()};
  auto leader = sim.elect();
  REQUIRE(leader.has_value());
  sim.crash((*leader + 1) % 3);
  sim.crash((*leader + 2) % 3);
  sim.submit(*leader, "alone");
  sim.run(5000);
  CHECK(sim.acknowledged().empty());
  sim.check_end();
  CHECK(sim.failure() == "");
}

TEST_CASE("a follower that was away for long catches up with a snapshot") {
  sim_raft sim{first_seed()};
  auto leader = sim.elect();
  REQUIRE(leader.has_value());
  auto away = (*leader + 1) % 3;
  sim.crash(away);
  for (int i = 0; i < 200; ++i) {
    sim.submit(*leader, command(i));
    sim.run(20);
  }
  CHECK(sim.acknowledged().size() > 150);
  sim.restart(away);
  CHECK(sim.run_until_true(10'000, [&] { return sim.converged(); }));
  CHECK(sim.snapshots_fetched() > 0);
  sim.check_end();
  CHECK(sim.failure() == "");
}

TEST_CASE("leadership is transferred without waiting for a timeout") {
  sim_raft sim{first_seed()};
  auto old = sim.elect();
  REQUIRE(old.has_value());
  sim.run(1000);
  auto to = (*old + 1) % 3;
  REQUIRE(sim.transfer(*old, replica_id{to + 1}));
  CHECK_FALSE(sim.submit(*old, "too late"));
  CHECK(sim.run_until_true(300, [&] { return sim.leader() == to; }));
  sim.check_end();
  CHECK(sim.failure() == "");
}

TEST_CASE("a group grows from one voter to three without losing a command") {
  sim_options options;
  options.voters = 1;
  options.others = 2;
  sim_raft sim{first_seed(), options};
  std::vector<replication::member> who{{replica_id{1}, true}};
  auto propose = [&] {
    for (int i = 0; i < 200; ++i) {
      if (sim.submit(0, entry_kind::change,
                     replication::encode_configuration(who)))
        return true;
      sim.run(50);
    }
    return false;
  };
  int count = 0;
  auto work = [&] {
    for (int i = 0; i < 50; ++i) {
      sim.submit(0, command(count++));
      sim.run(20);
    }
  };
  work();
  for (std::uint64_t id : {2, 3}) {
    who.push_back({replica_id{id}, false});
    CHECK(propose());
    work();
    who.back().voter = true;
    CHECK(propose());
    work();
  }
  CHECK(sim.acknowledged().size() > 200);
  sim.crash(0);
  auto leader = sim.elect();
  REQUIRE(leader.has_value());
  CHECK(sim.submit(*leader, "without the first one"));
  sim.check_end();
  CHECK(sim.failure() == "");
}

namespace {

/// Runs many seeds. The first failure prints its seed.
void torment_all(scenario where, std::size_t count) {
  std::size_t acknowledged = 0;
  std::size_t fetched = 0;
  for (auto s = first_seed(), end = s + seeds(count); s < end; ++s) {
    CAPTURE(s);
    sim_raft sim{s, options_of(where)};
    torment(sim, plan_of(where));
    REQUIRE(sim.failure() == "");
    acknowledged += sim.acknowledged().size();
    fetched += sim.snapshots_fetched();
  }
  MESSAGE("acknowledged " << acknowledged << ", snapshots " << fetched);
  CHECK(acknowledged > 0);
}

} // namespace

TEST_CASE(
  "random crashes, partitions, message loss and slow disks are survived") {
  torment_all(scenario::crashes, 40);
}

TEST_CASE(
  "G5: a voter that has missed its promotion votes for an unknown candidate") {
  sim_raft sim{first_seed(), {.voters = 1, .others = 4}};
  std::vector<replication::member> who{{replica_id{1}, true}};
  const auto change = [&] {
    sim.submit(0, "before a change at " + std::to_string(sim.now()));
    sim.run(2000);
    REQUIRE(sim.submit(0, entry_kind::change,
                       replication::encode_configuration(who)));
    sim.run(2000);
  };
  for (std::uint64_t id : {2, 3, 4, 5}) {
    who.push_back({replica_id{id}, false});
    change();
    if (id == 4)
      sim.crash(3);
    who.back().voter = true;
    change();
  }
  for (std::size_t leaving : {1, 2}) {
    who.erase(who.begin() + 1);
    change();
    sim.crash(leaving);
  }
  sim.crash(0);
  sim.run(1000);
  sim.restart(3);
  CHECK(sim.elect() == std::size_t{4});
  sim.submit(4, "after");
  sim.run(5000);
  CHECK(sim.acknowledged().count("after") == 1);
  CHECK(sim.failure() == "");
}

TEST_CASE("faults are survived while servers are added, removed and promoted") {
  torment_all(scenario::churn, 50);
}

TEST_CASE("faults are survived while one voter grows to several") {
  torment_all(scenario::growth, 25);
}

TEST_CASE(
  "faults are survived with two voters and a member that comes and goes") {
  torment_all(scenario::pair, 25);
}

TEST_CASE("faults are survived with one voter and members that never vote") {
  torment_all(scenario::lonely, 10);
}

TEST_CASE("faults that come faster than elections are survived") {
  torment_all(scenario::frantic, 25);
}

TEST_CASE("faults are survived when syncs are very slow") {
  torment_all(scenario::hard_disk, 10);
}

TEST_CASE("all followers catch up under heavy load") {
  torment_all(scenario::load, 10);
}

TEST_CASE("repeated and reordered messages are survived") {
  torment_all(scenario::unordered, 25);
}

TEST_CASE("a leader can demote the only other voter and remove it") {
  // An uncommitted demotion must not leave two servers without a leader (G13 in
  // docs/internals/raft_engine.md). The simulator hit this once in 5,000 random
  // runs. Here the leader crashes at various times after the proposal.
  for (mono_ms wait = 0; wait < 40; ++wait) {
    CAPTURE(wait);
    sim_options options;
    options.voters = 2;
    sim_raft sim{first_seed(), options};
    auto leader = sim.elect();
    REQUIRE(leader.has_value());
    REQUIRE(sim.submit(*leader, entry_kind::barrier, ""));
    sim.run(1000);
    const auto self = replica_id{*leader + 1};
    REQUIRE(sim.submit(*leader, entry_kind::change,
                       replication::encode_configuration(
                         {{replica_id{1}, self == replica_id{1}},
                          {replica_id{2}, self == replica_id{2}}})));
    sim.run(wait);
    sim.crash(*leader);
    sim.run(3000);
    sim.check_end();
    CHECK(sim.failure() == "");
  }
}

} // namespace sim_raft_test
