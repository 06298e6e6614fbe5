// Tests how the router learns of shard leaders and announces its node's client
// connections to them.
#include "actors/shard/routing/router.hpp"
#include "tests/fixtures/actors/deterministic.hpp"
#include "tests/fixtures/cluster/link_nodes.hpp"

#include <doctest/doctest.h>

namespace caucus::test::router_leaders_test {
namespace {

/// Node 0 with a cluster link to node 5 and two relays, the actors that deliver
/// events to clients. The link and the relays only record messages.
class router_and_peer : public deterministic {
public:
  router_and_peer() {
    here.services->actors.links.put(peer, as_actor<link_actor>(note("link")));
  }
  ~router_and_peer() { here.services->actors.clear(); }

  /// Breaks or restores the cluster link to node 5.
  void link(bool up, boot_id boot = boot_id{1}) {
    tell(router, link_changed{peer, boot, up});
    run();
  }

  void leads(log_term term) {
    tell(router, leader_change{shard, term, peer, true});
    run();
  }

  /// Notifies the router that one relay actor has reported all its client
  /// connections to the shard's leader.
  void told(log_term term) {
    tell(router, connections_reported{shard, node_id{0}, term});
    run();
  }

  std::vector<connections_reported> heard() const {
    return got->all<connections_reported>();
  }

  const node_id peer{5};
  const shard_id shard{3};
  // The messages sent to node 5 over the cluster link.
  std::shared_ptr<record> got = std::make_shared<record>();
  link_node here{node_id{0}, boot_id{100},
                 [this](std::string who, std::shared_ptr<record> into) {
                   return spawn<recorder>(std::move(who), std::move(into));
                 }};
  router_actor router = keep(spawn_router(system(), here.services));

private:
  caf::actor note(std::string who) {
    return spawn<recorder>(std::move(who), got);
  }
};

TEST_CASE_FIXTURE(router_and_peer, "a new leader is notified once, when all "
                                   "relays have reported their connections") {
  leads(log_term{2});
  CHECK(here.got->all<announce_connections>().size() == 2);
  told(log_term{2});
  CHECK(heard().empty());
  // A notification for an earlier Raft term is ignored.
  told(log_term{1});
  CHECK(heard().empty());
  told(log_term{2});
  REQUIRE(heard().size() == 1);
  CHECK(heard()[0].term == log_term{2});
  CHECK(heard()[0].node == node_id{0});
}

TEST_CASE_FIXTURE(
  router_and_peer,
  "sessions reported before a link broke do not count afterwards") {
  leads(log_term{2});
  link(false);
  link(true);
  // The Raft term is unchanged, but the client connections are announced again,
  // because the leader may have dropped them while the nodes were disconnected.
  leads(log_term{2});
  CHECK(here.got->all<announce_connections>().size() == 4);
  told(log_term{2});
  told(log_term{2});
  // Both notifications belong to the round from before the reconnect.
  CHECK(heard().empty());
  told(log_term{2});
  told(log_term{2});
  CHECK(heard().size() == 1);
}

TEST_CASE_FIXTURE(
  router_and_peer,
  "clients resync if their leader was unreachable for long and is replaced") {
  for (std::uint16_t i = 0; i < limits::shard_count; ++i)
    tell(router, leadership{shard_id{i}, true, true, log_term{1}});
  leads(log_term{2});
  const auto successor_after = [this](auto time) {
    link(false);
    advance(time);
    tell(router, leadership{shard, true, true, log_term{3}});
    run();
    return here.got->all<resync_clients>().size();
  };
  SUBCASE("replaced immediately: no resync") {
    CHECK(successor_after(limits::link_timeout) == 0);
  }
  SUBCASE("replaced later: resync") {
    // Both relay actors are asked to send `resync` to their clients.
    CHECK(successor_after(3 * limits::link_timeout) == 2);
  }
}

TEST_CASE_FIXTURE(
  router_and_peer,
  "clients resync once if their leader returns after a long time") {
  for (std::uint16_t i = 0; i < limits::shard_count; ++i)
    tell(router, leadership{shard_id{i}, true, true, log_term{1}});
  const leader_report report{peer, {{shard, log_term{2}, peer, true}}};
  tell(router, report);
  run();
  const auto before = here.got->all<resync_clients>().size();
  link(false);
  advance(3 * limits::link_timeout);
  link(true);
  tell(router, report);
  run();
  // Both relay actors are asked to send `resync` to their clients.
  CHECK(here.got->all<resync_clients>().size() == before + 2);
}

TEST_CASE_FIXTURE(router_and_peer,
                  "clients resync once, whether a peer returns or stays dead") {
  for (std::uint16_t i = 0; i < limits::shard_count; ++i)
    tell(router, leadership{shard_id{i}, true, true, log_term{1}});
  tell(router, leader_report{peer, {}});
  link(false);
  CHECK(here.got->all<resync_clients>().empty());
  SUBCASE("it returns soon") {
    link(true);
    tell(router, leader_report{peer, {}});
    run();
  }
  SUBCASE("it stays dead") {}
  advance(3 * limits::resync_absence);
  // Both relay actors are asked to send `resync` to their clients.
  CHECK(here.got->all<resync_clients>().size() == 2);
}

TEST_CASE_FIXTURE(router_and_peer, "clients resync once for each restart of a "
                                   "peer, and again after a partition") {
  for (std::uint16_t i = 0; i < limits::shard_count; ++i)
    tell(router, leadership{shard_id{i}, true, true, log_term{1}});
  tell(router, leader_report{peer, {}});
  boot_id boot{1};
  for (const bool restarts : {true, false})
    for (std::chrono::milliseconds away{100}; away < std::chrono::minutes{2};
         away += away / 2) {
      CAPTURE(away.count());
      const auto before = here.got->all<resync_clients>().size();
      link(false, boot);
      advance(away);
      boot = boot_id{boot.value() + (restarts ? 1U : 0U)};
      link(true, boot);
      tell(router, leader_report{peer, {}});
      for (int i = 0; i < 3; ++i)
        advance(limits::resync_absence);
      const auto per_relay
        = (here.got->all<resync_clients>().size() - before) / 2;
      CHECK(per_relay == (restarts || away < limits::resync_absence ? 1 : 2));
    }
}

TEST_CASE_FIXTURE(router_and_peer,
                  "clients resync after a crash although a shard is lost") {
  for (std::uint16_t i = 1; i < limits::shard_count; ++i)
    tell(router, leadership{shard_id{i}, true, true, log_term{1}});
  tell(router, leader_report{peer, {}});
  link(false);
  for (int i = 0; i < 4; ++i)
    advance(limits::resync_absence);
  CHECK(here.got->all<resync_clients>().size() == 2); // one for each relay
  tell(router, leadership{shard_id{0}, true, true, log_term{1}});
  run();
  CHECK(here.got->all<resync_clients>().size() == 4);
}

} // namespace
} // namespace caucus::test::router_leaders_test
