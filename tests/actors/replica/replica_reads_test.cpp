// Tests when each of three replicas may serve reads, and that a read after a
// `read_barrier` sees all acknowledged writes.
#include "tests/fixtures/cluster/replica_cluster.hpp"

#include <doctest/doctest.h>

#include <algorithm>

namespace replica_reads_test {

using namespace caucus;
using namespace std::chrono_literals;
using caucus::test::replica_cluster;

TEST_CASE("followers can be read once they know the last commit") {
  replica_cluster cluster;
  const auto leader = cluster.leader();
  REQUIRE(leader.has_value());
  cluster.advance(1s);
  const auto follower = (*leader + 1) % 3;
  auto& reads = cluster.node(follower).services->status.reads;
  CHECK(reads.admit(replica_cluster::shard));
  REQUIRE(cluster.ask<apply_result>(cluster.replica(*leader),
                                    replica_cluster::user(0)));
  reads.heard({replica_cluster::shard, cluster.status(*leader).applied});
  CHECK_FALSE(reads.admit(replica_cluster::shard));
  cluster.advance(2 * limits::raft_heartbeat);
  CHECK(reads.admit(replica_cluster::shard));
  CHECK(cluster.has_user(follower, 0));
}

TEST_CASE(
  "a replica can be read after it has met a leader, and not while it closes") {
  replica_cluster cluster{3, 3};
  const auto leader = cluster.leader();
  REQUIRE(leader.has_value());
  cluster.advance(1s);
  const auto away = (*leader + 1) % 3;
  auto& services = cluster.node(away).services;
  cluster.stop(away);
  services->status.reads.gone(
    replica_cluster::shard); // a restart resets this in-memory read state
  cluster.cut(away, true);
  cluster.start(away);
  cluster.advance(5s);
  CHECK_FALSE(services->status.reads.admit(replica_cluster::shard));
  cluster.cut(away, false);
  cluster.advance(5s);
  REQUIRE(services->status.reads.admit(replica_cluster::shard));
  auto who = cluster.members();
  const auto id = cluster.status(away).self;
  std::erase_if(who, [id](const auto& one) { return one.id == id; });
  if (cluster.leader() == away)
    REQUIRE(cluster.ask_void(
      cluster.replica(away),
      transfer_leader{replica_cluster::shard, who.front().id}));
  cluster.advance(1s);
  REQUIRE(cluster.change(who));
  cluster.advance(3s);
  const auto term = cluster.status(*cluster.leader()).term;
  REQUIRE(cluster.ask_void(cluster.replica(away),
                           close_replica{replica_cluster::shard, id, term}));
  CHECK_FALSE(services->status.reads.admit(replica_cluster::shard));
}

TEST_CASE(
  "only the leader answers a barrier, after all acknowledged commands") {
  replica_cluster cluster;
  const auto leader = cluster.leader();
  REQUIRE(leader.has_value());
  const read_barrier barrier{replica_cluster::shard};
  REQUIRE(cluster.ask<apply_result>(cluster.replica(*leader),
                                    replica_cluster::user(0)));
  const auto before = cluster.status(*leader).applied;
  REQUIRE(cluster.ask<apply_result>(cluster.replica(*leader), barrier));
  CHECK(cluster.status(*leader).applied.value() == before.value() + 1);
  const auto rejected
    = cluster.ask<apply_result>(cluster.replica((*leader + 1) % 3), barrier);
  CHECK(rejected.error() == errc::unavailable);
}

TEST_CASE("a leader that was cut off answers no barrier") {
  replica_cluster cluster;
  const auto old = cluster.leader();
  REQUIRE(old.has_value());
  cluster.advance(1s);
  cluster.cut(*old, true);
  CHECK_FALSE(cluster.ask_void<apply_result>(
    cluster.replica(*old), read_barrier{replica_cluster::shard}));
  CHECK(cluster.last_error == errc::timeout);
}

} // namespace replica_reads_test
