// Tests two nodes that can reach each other only through a third one.
#include "actors/cluster/link/link_connection.hpp"
#include "actors/cluster/link/link_items.hpp"
#include "tests/fixtures/cluster/link_pair.hpp"

#include <doctest/doctest.h>

#include <array>
#include <memory>
#include <string>

namespace caucus::test::link_indirect_test {
namespace {

using namespace std::chrono_literals;

/// Nodes 0, 1 and 2. Each node can connect only to the peers in its own `known`
/// list.
class three_nodes : public deterministic {
public:
  three_nodes() {
    for (std::uint16_t i = 0; i < count; ++i)
      managers[i] = keep(spawn_link_manager(system(), nodes[i].deps([this, i] {
        return system().spawn<name_dialer>(known[i]);
      })));
    for (std::uint16_t i = 0; i < count; ++i) {
      gate[i] = keep(
        spawn_gate(system(), [parts = gate_parts{managers[i], nodes[i].join}] {
          return parts;
        }));
      for (auto& list : known)
        (*list)[std::to_string(i)] = gate[i];
    }
  }

  void connect() {
    for (const auto& link_manager : managers)
      tell(link_manager, map_of({"0", "1", "2"}));
    run();
  }

  /// Breaks the direct connection between two nodes. `dialer` is the node that
  /// connects, which is always the one with the higher id.
  void cut(std::size_t dialer, std::size_t dialed) {
    known[dialer]->erase(std::to_string(dialed));
  }

  void repair(std::size_t dialer, std::size_t dialed) {
    (*known[dialer])[std::to_string(dialed)] = gate[dialed];
  }

  link_actor link(std::size_t from, std::uint16_t to) {
    return nodes[from].services->actors.links.find(node_id{to});
  }

  std::optional<node_id> between(std::size_t from, std::uint16_t to) {
    const auto all
      = ask<std::vector<link_report>>(managers[from], read_links_status{});
    REQUIRE(all);
    for (const auto& one : *all)
      if (one.peer == node_id{to})
        return one.via;
    return std::nullopt;
  }

  std::uint64_t epoch_of(std::size_t from, std::uint16_t to) {
    const auto all
      = ask<std::vector<link_report>>(managers[from], read_links_status{});
    REQUIRE(all);
    for (const auto& one : *all)
      if (one.peer == node_id{to})
        return one.epoch;
    return 0;
  }

  /// Returns the message that a peer sends through a third node when the direct
  /// connection has timed out.
  static std::string bye(std::uint64_t epoch) {
    link_items_writer words;
    words.add(link_item_kind::post, 0, caf::make_message(link_bye{epoch}));
    return words.take();
  }

  link_node make(std::uint16_t id) {
    return {node_id{id}, boot_id{100u + id},
            [this](std::string who, std::shared_ptr<record> into) {
              return spawn<recorder>(std::move(who), std::move(into));
            }};
  }

  static constexpr std::uint16_t count = 3;
  std::array<link_node, count> nodes{make(0), make(1), make(2)};
  std::array<std::shared_ptr<gates>, count> known{std::make_shared<gates>(),
                                                  std::make_shared<gates>(),
                                                  std::make_shared<gates>()};
  std::array<link_manager_actor, count> managers;
  std::array<gate_actor, count> gate;
};

TEST_CASE_FIXTURE(
  three_nodes,
  "two nodes that cannot reach each other communicate through a third one") {
  cut(1, 0);
  connect();
  CHECK_FALSE(link(0, 1));
  advance(2s);
  REQUIRE(link(0, 1));
  REQUIRE(link(1, 0));
  CHECK(between(0, 1) == node_id{2});
  CHECK(between(1, 0) == node_id{2});
  CHECK(between(2, 0) == std::nullopt);

  // All messages arrive in order. None is delivered to the forwarding node's
  // own actors.
  for (std::uint64_t i = 1; i <= 1000; ++i)
    tell(link(0, 1), leader_change{shard_id{1}, log_term{i}, node_id{0}, true});
  run();
  const auto got = nodes[1].got->all<leader_change>();
  REQUIRE(got.size() == 1000);
  for (std::uint64_t i = 0; i < got.size(); ++i)
    CHECK(got[i].term == log_term{i + 1});
  CHECK(nodes[2].got->all<leader_change>().empty());
  nodes[0].got->respond = [](const caf::message&) {
    return caf::make_message(frame::reply{frame::done{}});
  };
  CHECK(ask<frame::reply>(link(1, 0), call("g:1")));

  // The indirect cluster link stays up, although both nodes keep trying to
  // connect directly.
  const auto changed = nodes[0].got->all<link_changed>("router").size();
  advance(30s);
  CHECK(link(0, 1));
  CHECK(nodes[0].got->all<link_changed>("router").size() == changed);
}

TEST_CASE_FIXTURE(three_nodes, "the direct path is used again when it works") {
  cut(1, 0);
  connect();
  advance(2s);
  REQUIRE(between(0, 1) == node_id{2});
  repair(1, 0);
  advance(2 * limits::link_retry_max + 1s);
  CHECK(link(0, 1));
  CHECK(link(1, 0));
  CHECK(between(0, 1) == std::nullopt);
  CHECK(between(1, 0) == std::nullopt);
}

TEST_CASE_FIXTURE(three_nodes,
                  "an unstable direct path is avoided for longer each time") {
  cut(1, 0);
  connect();
  advance(2s);
  repair(1, 0);
  std::size_t changes = 0;
  for (int i = 0; i < 600; ++i) {
    advance(1s);
    // Whenever the nodes are connected directly, simulate the peer's
    // notification that this connection is broken.
    if (link(1, 0) && !between(1, 0)) {
      const auto epoch = epoch_of(1, 0);
      tell(caf::actor_cast<caf::actor>(link(1, 0)),
           link_forward{node_id{0}, node_id{1}, node_id{2}, bye(epoch)});
      run();
      ++changes;
      CHECK(between(1, 0) == node_id{2});
    }
  }
  CHECK(changes >= 3);
  CHECK(changes <= 9);
}

TEST_CASE_FIXTURE(three_nodes, "requests fail when the node in between dies") {
  cut(1, 0);
  connect();
  advance(2s);
  const auto link = this->link(0, 1);
  REQUIRE(link);
  auto heard = std::make_shared<std::optional<errc>>();
  system().spawn([=](caf::event_based_actor* self) {
    self->request(caf::actor_cast<caf::actor>(link), caf::infinite, call("g:1"))
      .then([=](const frame::reply&) { *heard = errc::none; },
            [=](const caf::error& why) { *heard = to_errc(why); });
  });
  run();
  CHECK_FALSE(heard->has_value());
  cut(2, 0);
  cut(2, 1);
  caf::anon_send_exit(managers[2], caf::exit_reason::user_shutdown);
  advance(1s);
  CHECK(*heard == errc::timeout);
  CHECK_FALSE(this->link(0, 1));
}

constexpr mono_ms interval
  = std::chrono::milliseconds{limits::link_ping_interval}.count();

TEST_CASE("a link suspects the direct path after several silent ticks, not "
          "after a late one") {
  link_pulse pulse;
  mono_ms now = 10'000;
  pulse.tick(now);
  CHECK_FALSE(pulse.suspects_peer());
  pulse.tick(now += 60'000); // the process was suspended
  CHECK_FALSE(pulse.suspects_peer());
  pulse.tick(now += interval);
  CHECK(pulse.suspects_peer());
  pulse.heard();
  CHECK_FALSE(pulse.suspects_peer());
}

TEST_CASE("a node that was frozen does not mistake the peer's suspicion for a "
          "broken path") {
  link_pulse pulse;
  mono_ms now = 10'000;
  for (int i = 0; i < 5; ++i)
    pulse.tick(now += interval);
  CHECK(pulse.steady(now));
  now += 2000;
  CHECK_FALSE(pulse.steady(now)); // before the first tick after the freeze
  pulse.tick(now);
  CHECK_FALSE(pulse.steady(now)); // and for a while after that tick
  for (int i = 0; i < 3; ++i)
    pulse.tick(now += interval);
  CHECK(pulse.steady(now));
}

} // namespace
} // namespace caucus::test::link_indirect_test
