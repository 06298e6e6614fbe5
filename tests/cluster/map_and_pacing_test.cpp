// Tests the cluster map, the pace of rebalancing, and how clients leave a
// draining node.
#include "cluster/client_drain.hpp"
#include "cluster/leader_balance.hpp"
#include "cluster/map_rules.hpp"
#include "cluster/move_slots.hpp"
#include "cluster/placement_planner.hpp"
#include "model/limits.hpp"
#include "support/codec.hpp"

#include <doctest/doctest.h>

namespace map_and_pacing_test {

using namespace caucus;
using namespace caucus::cluster;

namespace {

constexpr mono_ms ms(std::chrono::milliseconds span) {
  return span.count();
}

std::optional<cluster_map> decode_map(std::string_view bytes) {
  cluster_map map;
  return from_bytes(bytes, map) ? std::optional{map} : std::nullopt;
}

cluster_map sample() {
  cluster_map map;
  map.version = 17;
  map.cluster = cluster_id{99};
  map.nodes = {{node_id{0}, node_state::active, "10.0.0.1:7", "http://a", 5},
               {node_id{3}, node_state::removed, "10.0.0.2:7", "", 6}};
  map.placement
    = {{shard_id{0}, {node_id{0}}}, {control_shard, {node_id{0}, node_id{2}}}};
  return map;
}

} // namespace

TEST_CASE("a map is the same after encoding and decoding") {
  const auto map = sample();
  CHECK(decode_map(to_bytes(map)) == map);
  CHECK(decode_map(to_bytes(cluster_map{})) == cluster_map{});
}

TEST_CASE("a damaged map is refused") {
  const auto bytes = to_bytes(sample());
  for (std::size_t i = 0; i < bytes.size(); ++i)
    CHECK_FALSE(decode_map(bytes.substr(0, i)));
  CHECK_FALSE(decode_map(bytes + "x"));
  auto other = bytes;
  other.front() = 9;
  CHECK_FALSE(decode_map(other));
}

TEST_CASE("only a newer map of the same cluster is accepted") {
  const auto known = sample();
  auto map = sample();
  CHECK(replaces(map, cluster_map{}));
  CHECK_FALSE(replaces(map, known));
  --map.version;
  CHECK_FALSE(replaces(map, known));
  map.version += 5;
  CHECK(replaces(map, known));
  map.cluster = cluster_id{1};
  CHECK_FALSE(replaces(map, known));
}

TEST_CASE("a removed node is ignored, an unknown one is not") {
  CHECK(accepts_messages_from(sample(), node_id{0}));
  CHECK_FALSE(accepts_messages_from(sample(), node_id{3}));
  CHECK(accepts_messages_from(sample(), node_id{9}));
}

TEST_CASE("two groups move at a time") {
  move_slots slots;
  CHECK(slots.enter(shard_id{1}, 0, 0));
  CHECK(slots.enter(shard_id{2}, 0, 0));
  CHECK_FALSE(slots.enter(shard_id{3}, 0, 0));
  CHECK(slots.enter(shard_id{1}, 1, 1));
  slots.leave(shard_id{1});
  CHECK(slots.enter(shard_id{3}, 0, 2));
}

TEST_CASE("a group without progress makes room for another one") {
  constexpr auto patience = ms(limits::move_timeout);
  move_slots slots;
  CHECK(slots.enter(shard_id{1}, 5, 0));
  CHECK(slots.enter(shard_id{2}, 5, 0));
  CHECK(slots.enter(shard_id{1}, 6, patience - 1));
  CHECK_FALSE(slots.enter(shard_id{3}, 0, patience - 1));
  CHECK(slots.enter(shard_id{3}, 0, patience));
  CHECK_FALSE(slots.has(shard_id{2}));
  CHECK(slots.has(shard_id{1}));
}

TEST_CASE("stuck groups do not starve a group that always asks last") {
  constexpr shard_id last{6};
  move_slots slots;
  for (mono_ms now = 0; now < 4 * ms(limits::move_timeout) && !slots.has(last);
       now += ms(limits::rebalancer_tick))
    for (std::uint16_t group = 1; group <= last.value(); ++group)
      if (group != 5 || now == 0) // group 5 requests a slot only once
        (void)slots.enter(shard_id{group}, 0, now);
  CHECK(slots.has(last));
}

TEST_CASE(
  "a new node gets leaders immediately, a returning node after a delay") {
  constexpr auto calm = ms(limits::leader_settle);
  const node_id peer{2};
  leader_balance balance;
  balance.link_changed(peer, true, 0);
  CHECK(balance.may_transfer(shard_id{1}, peer, 7, 0));
  balance.link_changed(peer, false, 1);
  balance.link_changed(peer, true, 2);
  CHECK_FALSE(balance.may_transfer(shard_id{1}, peer, 7, calm + 1));
  CHECK(balance.may_transfer(shard_id{1}, peer, 7, calm + 2));
}

TEST_CASE("a group that comes back waits, unless the map is new") {
  constexpr auto calm = ms(limits::leader_settle);
  const node_id peer{2};
  leader_balance balance;
  balance.link_changed(peer, true, 0);
  balance.note_transfer(shard_id{1}, 7, 0);
  CHECK_FALSE(balance.may_transfer(shard_id{1}, peer, 7, calm - 1));
  CHECK(balance.may_transfer(shard_id{1}, peer, 7, calm));
  CHECK(balance.may_transfer(shard_id{1}, peer, 8, 1));
  CHECK(balance.may_transfer(shard_id{2}, peer, 7, 1));
}

TEST_CASE("leadership moves in several steps if there is no direct one") {
  const node_id a{1};
  const node_id b{2};
  const node_id c{3};
  // Node `a` leads three Raft groups, which also have replicas on `b`. A fourth
  // group has replicas on `b` and `c`.
  std::vector<std::vector<node_id>> rows{{a, b}, {a, b}, {a, b}, {b, c}};
  std::vector<std::vector<node_id>*> view;
  for (auto& row : rows)
    view.push_back(&row);
  spread_leaders(view, {a, b, c});
  std::map<node_id, int> led;
  for (const auto& row : rows)
    ++led[row.front()];
  CHECK(led[a] == 2);
  CHECK(led[b] == 1);
  CHECK(led[c] == 1);
}

TEST_CASE("clients leave a draining node in small groups, after the leaders") {
  constexpr auto tick = ms(limits::control_tick);
  client_drain drain;
  CHECK(drain.next({false, 0, 1000}, 0) == 0);
  CHECK(drain.next({true, 3, 1000}, 0) == 0);
  std::size_t left = 1000;
  std::size_t steps = 0;
  for (mono_ms now = tick; left > 0; now += tick, ++steps) {
    CHECK_FALSE(drain.gone());
    const auto go = drain.next({true, 0, left}, now);
    CHECK(go <= 25);
    CHECK(go > 0);
    left -= go;
  }
  CHECK(steps == limits::drain_spread / limits::control_tick);
  CHECK(drain.next({true, 0, 0}, tick) == 0);
  CHECK(drain.gone());
}

TEST_CASE("clients that stay delay a drain only for a while") {
  client_drain drain;
  CHECK(drain.next({true, 0, 5}, 0) == 1);
  CHECK(drain.next({true, 0, 5}, ms(limits::client_drain_timeout) - 1) == 1);
  CHECK_FALSE(drain.gone());
  CHECK(drain.next({true, 0, 5}, ms(limits::client_drain_timeout)) == 1);
  CHECK(drain.gone());
}

TEST_CASE("a cancelled drain starts again from the beginning") {
  client_drain drain;
  CHECK(drain.next({true, 0, 0}, 0) == 0);
  CHECK(drain.gone());
  CHECK(drain.next({false, 4, 9}, 1) == 0);
  CHECK_FALSE(drain.gone());
  CHECK(drain.next({true, 4, 9}, 2) == 0);
}

} // namespace map_and_pacing_test
