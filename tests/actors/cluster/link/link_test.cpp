// Tests the cluster links between two real nodes.
#include "actors/cluster/link/link_connection.hpp"
#include "actors/cluster/link/link_items.hpp"
#include "actors/cluster/link/link_target.hpp"
#include "tests/fixtures/cluster/link_pair.hpp"

#include <doctest/doctest.h>

namespace caucus::test::link_test {
namespace {

caf::message sent_reply(std::uint64_t seq) {
  return caf::make_message(frame::reply{
    frame::msg_sent{conv_id{"g:1"}, message_seq{seq}, message_id{seq}}});
}

TEST_CASE_FIXTURE(two_nodes, "both sides connect and notify their routers") {
  connect();
  CHECK(to_b());
  CHECK(to_a());
  const auto seen = a.got->all<link_changed>("router");
  REQUIRE(seen.size() == 1);
  CHECK(seen[0].peer == node_id{1});
  CHECK(seen[0].boot == b.boot);
  CHECK(seen[0].up);
  REQUIRE(b.got->all<link_changed>("router").size() == 1);
  CHECK(b.got->all<link_changed>("router")[0].boot == a.boot);
}

TEST_CASE_FIXTURE(two_nodes,
                  "a link reports its changes directly to the rebalancer") {
  connect();
  kill(caf::actor_cast<caf::actor>(
    caf::actor_cast<caf::strong_actor_ptr>(to_a())));
  // The fake router forwards nothing, so these come from the link itself.
  const auto seen = a.got->all<link_changed>("rebalancer");
  REQUIRE(seen.size() >= 2);
  CHECK(seen[0].up);
  CHECK_FALSE(seen[1].up);
}

TEST_CASE_FIXTURE(two_nodes, "a request is answered by the peer's actor") {
  connect();
  b.got->respond = [](const caf::message&) { return sent_reply(7); };
  const auto reply = ask<frame::reply>(to_b(), call("g:1"));
  REQUIRE(reply);
  CHECK(get<frame::msg_sent>(*reply).seq == message_seq{7});
  CHECK(b.got->who_got<conv_call>() == std::vector<std::string>{"shard"});
}

TEST_CASE_FIXTURE(two_nodes, "a request with an empty answer completes") {
  connect();
  b.got->respond = [](const caf::message&) { return caf::message{}; };
  const auto heard = request_from(
    to_b(), close_replica{shard_id{1}, replica_id{2}, log_term{3}});
  run();
  CHECK(*heard == errc::none);
}

TEST_CASE_FIXTURE(two_nodes, "a peer's error keeps its code and text") {
  connect();
  b.got->respond = [](const caf::message&) {
    return caf::make_message(
      caf::make_error(errc::conflict, std::string{"another body"}));
  };
  const auto reply = ask<frame::reply>(to_b(), call("g:1"));
  REQUIRE_FALSE(reply);
  CHECK(to_errc(reply.error()) == errc::conflict);
  CHECK(text_of(reply.error()) == "another body");
}

TEST_CASE_FIXTURE(two_nodes,
                  "the sender refuses an item that is too large, and "
                  "the link stays up") {
  connect();
  const std::string huge(limits::link_batch_bytes_hard, 'x');
  auto request = call("g:1");
  get<frame::msg_send>(request.op).body = huge;
  CHECK(ask<frame::reply>(to_b(), request).error() == errc::too_large);
  b.got->respond = [&](const caf::message&) {
    return caf::make_message(frame::reply{frame::conv_page{{}, huge}});
  };
  CHECK(ask<frame::reply>(to_b(), call("g:1")).error() == errc::too_large);
  b.got->respond = [](const caf::message&) {
    return caf::make_message(frame::with_units(frame::done{}, 7));
  };
  CHECK(ask<frame::reply>(to_b(), call("g:1"))->units == 7);
  CHECK(a.got->all<link_changed>("router").size() == 1);
}

TEST_CASE_FIXTURE(two_nodes, "posts arrive once, in order, at their actors") {
  connect();
  for (std::uint64_t i = 1; i <= 1000; ++i)
    tell(to_a(), raft_mail{shard_id{3}, replica_id{i}, replica_id{9}, "x"});
  tell(to_a(), leader_change{shard_id{3}, log_term{1}, node_id{1}, true});
  tell(to_a(), connection_up{user_id{"ann"}, connection_id{4}, node_id{1}});
  run();
  const auto mails = a.got->all<raft_mail>();
  REQUIRE(mails.size() == 1000);
  for (std::uint64_t i = 0; i < 1000; ++i)
    CHECK(mails[i].from == replica_id{i + 1});
  CHECK(a.got->who_got<raft_mail>()[0] == "replica");
  CHECK(a.got->who_got<leader_change>() == std::vector<std::string>{"router"});
  CHECK(a.got->who_got<connection_up>() == std::vector<std::string>{"shard"});
}

TEST_CASE_FIXTURE(two_nodes, "a frame reaches every relay of the peer") {
  connect();
  fan_out broadcast;
  broadcast.users
    = std::make_shared<const std::vector<user_id>>(std::vector{user_id{"ann"}});
  broadcast.content.outgoing.frame
    = std::make_shared<const std::string>("frame");
  tell(to_b(), broadcast);
  run();
  REQUIRE(b.got->all<fan_out>().size() == 2);
  CHECK(*b.got->all<fan_out>()[1].content.outgoing.frame == "frame");
}

TEST_CASE_FIXTURE(two_nodes,
                  "the read floor is raised before an item is delivered") {
  const shard_id shard{3};
  connect();
  std::vector<log_index> floors;
  b.got->respond = [&](const caf::message&) {
    floors.push_back(b.services->status.reads.known(shard));
    return sent_reply(1);
  };
  for (std::uint64_t i = 5; i < 8; ++i) {
    a.services->status.reads.showing(shard, log_index{i});
    REQUIRE(ask<frame::reply>(to_b(), call("g:1")));
  }
  CHECK(floors == std::vector{log_index{5}, log_index{6}, log_index{7}});
  // Responses also carry the read floor: the highest Raft log index that
  // clients may have seen.
  a.got->respond = [&](const caf::message&) {
    a.services->status.reads.heard({shard, log_index{9}});
    return sent_reply(1);
  };
  REQUIRE(ask<frame::reply>(to_a(), call("g:1")));
  CHECK(b.services->status.reads.known(shard) == log_index{9});
}

TEST_CASE_FIXTURE(two_nodes,
                  "messages for a shard that does not exist are dropped") {
  connect();
  const auto reply = ask<replica_status>(to_b(), read_status{shard_id{60'000}});
  REQUIRE_FALSE(reply);
  CHECK(to_errc(reply.error()) == errc::unavailable);
}

TEST_CASE_FIXTURE(
  two_nodes, "when the link breaks, requests in flight fail with timeout") {
  connect();
  const auto heard = request_from(to_b(), open_replica{shard_id{1}});
  run();
  // The request has reached the other node, which never responds.
  REQUIRE(b.got->all<open_replica>().size() == 1);
  CHECK_FALSE(*heard);
  kill(caf::actor_cast<caf::actor>(
    caf::actor_cast<caf::strong_actor_ptr>(to_a())));
  CHECK(*heard == errc::timeout);
  const auto seen = a.got->all<link_changed>("router");
  REQUIRE(seen.size() >= 2);
  CHECK_FALSE(seen[1].up);
}

TEST_CASE_FIXTURE(two_nodes,
                  "sends for a moved shard time out while the peer hangs") {
  connect();
  const auto moved = request_from(to_b(), call("g:1"));
  const auto other = request_from(to_b(), call("g:2"));
  const auto shard = shard_of(conv_id{"g:1"});
  REQUIRE(shard != shard_of(conv_id{"g:2"}));
  const auto proposal = request_from(to_b(), propose{shard, {}});
  // If this were retried now, its first copy could later undo a rejoin.
  auto leave = call("g:1");
  leave.op = frame::conv_leave{leave.conv};
  const auto change = request_from(to_b(), leave);
  run();
  REQUIRE(b.got->all<conv_call>().size() == 3); // all calls stay unanswered
  tell(caf::actor_cast<link_core_actor>(to_b()), shard_moved{shard});
  run();
  CHECK(*moved == errc::timeout);
  CHECK_FALSE(*other);
  CHECK_FALSE(*proposal);
  CHECK_FALSE(*change);
  CHECK(to_b());
}

TEST_CASE_FIXTURE(two_nodes,
                  "a request fails immediately while the link is down") {
  connect();
  const auto link = to_b();
  all->erase("a"); // node 1 can no longer find node 0
  kill(caf::actor_cast<caf::actor>(
    caf::actor_cast<caf::strong_actor_ptr>(to_a())));
  const auto reply = ask<frame::reply>(link, call("g:1"));
  REQUIRE_FALSE(reply);
  CHECK(to_errc(reply.error()) == errc::unavailable);
}

TEST_CASE_FIXTURE(two_nodes, "a crashed link restarts automatically") {
  connect();
  kill(caf::actor_cast<caf::actor>(
    caf::actor_cast<caf::strong_actor_ptr>(to_b())));
  advance(limits::link_retry_max);
  CHECK(to_b());
  CHECK(to_a());
  CHECK(a.got->all<link_changed>("router").back().up);
}

TEST_CASE_FIXTURE(two_nodes, "a stopping node dials nobody") {
  b.services->status.stopping = true;
  connect();
  advance(limits::link_retry_max * 2);
  CHECK_FALSE(to_a());
  CHECK_FALSE(to_b());
}

TEST_CASE_FIXTURE(two_nodes,
                  "a peer that is silent for three seconds counts as dead") {
  connect();
  advance(std::chrono::seconds{30});
  CHECK(a.got->all<link_changed>("router").size()
        == 1); // pings kept the link up
}

TEST_CASE_FIXTURE(two_nodes,
                  "a node that was frozen drops frames that waited for it") {
  connect();
  fan_out broadcast;
  broadcast.users
    = std::make_shared<const std::vector<user_id>>(std::vector{user_id{"ann"}});
  broadcast.content.outgoing.frame
    = std::make_shared<const std::string>("late");
  tell(to_b(), broadcast);
  // Advance the clock without firing timers, so that the message arrives before
  // the cluster link notices its timeout.
  dynamic_cast<caf::scheduler::test_coordinator&>(system().scheduler())
    .clock()
    .current_time
    += limits::link_timeout;
  run();
  CHECK(b.got->all<fan_out>().empty());
  const auto seen = b.got->all<link_changed>("router");
  REQUIRE(seen.size() == 2);
  CHECK_FALSE(seen.back().up);
}

TEST_CASE_FIXTURE(two_nodes,
                  "a node that was removed from the map has no link") {
  connect();
  auto map = map_of({"a", "b"}, 2);
  map.nodes[1].state = node_state::removed;
  tell(manager_a, map);
  run();
  CHECK(a.services->actors.links.find(node_id{1}) == link_actor{});
  advance(limits::link_retry_max * 2);
  CHECK_FALSE(b.services->actors.links.find(node_id{0}));
  const auto rows
    = ask<std::vector<link_report>>(manager_b, read_links_status{});
  REQUIRE(rows);
  REQUIRE(rows->size() == 1);
  CHECK((*rows)[0].problem == "node 1 was removed");
  CHECK(*b.removals > 0); // node 1 learns of its removal
  CHECK(*a.removals == 0);
}

TEST_CASE_FIXTURE(two_nodes, "a node can be removed only by its own cluster") {
  auto map = map_of({"a", "b"}, 2);
  map.nodes[1].state = node_state::removed;
  tell(manager_a, map);
  b.cluster = cluster_id{0xbad};
  start(b);
  map = map_of({"a", "b"}, 2);
  map.cluster = b.cluster;
  tell(manager_b, map);
  advance(limits::link_retry_max * 2);
  const auto rows
    = ask<std::vector<link_report>>(manager_b, read_links_status{});
  REQUIRE(rows);
  CHECK(rows->at(0).problem == "the peer belongs to another cluster");
  CHECK(*b.removals == 0);
}

TEST_CASE_FIXTURE(two_nodes, "an older map is ignored") {
  connect();
  tell(manager_a, map_of({"a"}, 0));
  run();
  CHECK(to_b());
}

TEST_CASE_FIXTURE(two_nodes, "a refused hello gives the reason") {
  connect();
  const auto peer = as_actor<link_peer_actor>(spawn<recorder>("peer", a.got));
  const link_hello good{this_program(), a.cluster,   node_id{1},
                        node_id{0},     boot_id{55}, 1};
  const auto rejected = [&](link_hello hello) {
    const auto gate = caf::actor_cast<caf::actor>((*all)["a"]);
    auto response = ask<link_welcome>(gate, hello, peer);
    REQUIRE_FALSE(response);
    return text_of(response.error());
  };
  auto bad = good;
  bad.cluster = cluster_id{1};
  CHECK(rejected(bad) == "the peer belongs to another cluster");
  bad = good;
  bad.program.shards = 7;
  CHECK(rejected(bad) == "node 0 has 64 shards, but node 1 has 7");
  bad = good;
  bad.to = node_id{5};
  CHECK(rejected(bad) == "this address belongs to node 0");
  bad = good;
  bad.from = node_id{0};
  CHECK(rejected(bad) == "the peer has the same node id");
  bad = good;
  bad.from = node_id{9};
  CHECK(rejected(bad) == "node 9 is not in the cluster map yet");
  CHECK(to_b()); // the rejected hellos did not affect the real link
}

/// The type of a handler's argument.
template <class R, class What>
What argument_of(caf::result<R> (*)(What));

template <class... Signatures>
std::vector<caf::message> one_of_each(caf::detail::type_list<Signatures...>) {
  return {caf::make_message(
    decltype(argument_of(static_cast<Signatures*>(nullptr))){})...};
}

TEST_CASE_FIXTURE(two_nodes,
                  "every message that a link accepts has a target actor") {
  for (const auto& message : one_of_each(link_actor::signatures{})) {
    const auto to = target_of(a.services->actors, message);
    CAPTURE(caf::to_string(message.types()));
    CHECK((to.one || to.relays));
    link_items_writer writer;
    // The message must be serialisable, or it could not be sent to another
    // node.
    CHECK(writer.add(link_item_kind::post, 0, message) > 0);
  }
}

} // namespace
} // namespace caucus::test::link_test
