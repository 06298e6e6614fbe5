// Tests what the pub/sub simulator does not check: limits and message counts.
#include "cluster/pubsub/held_frames.hpp"

#include <doctest/doctest.h>

namespace held_frames_test {

using namespace caucus;
using namespace caucus::cluster;

namespace {

constexpr node_id here{1};
constexpr node_id leader{2};
constexpr node_id other{3};

/// Node 2 holds all pub/sub registries, which list each channel's subscribers.
/// The test decides when they respond.
struct one_node {
  one_node() {
    const registry_id registry{leader, boot_id{7}};
    node.link_up(registry);
    node.link_up({other, boot_id{8}});
    for (std::uint16_t i = 0; i < limits::shard_count; ++i) {
      node.set_leader(shard_id{i}, leader);
      for (const auto peer : {leader, other})
        node.receive({peer, here, shard_id{i}, registry_notice{1, registry}});
    }
    (void)node.take_effects();
  }

  /// Answers all lookups: each channel has its subscriber on node 3.
  std::size_t respond_to_lookups() {
    std::size_t count = 0;
    for (const auto& mail : node.take_effects().mail)
      if (const auto* asked = std::get_if<lookup_channels>(&mail.content)) {
        ++count;
        node.receive(
          {leader, here, mail.shard,
           lookup_response{asked->number,
                           {asked->names.size(), std::vector{other}}}});
      }
    for (const auto lookup : node.take_effects().finished)
      frames.on_finished(lookup);
    return count;
  }

  using sends = std::vector<std::pair<node_id, int>>;
  sends sent;
  pubsub_node node{{here, boot_id{6}}};
  held_frames<int> frames{
    node, [this](node_id to, int frame) { sent.emplace_back(to, frame); }};
};

} // namespace

TEST_CASE_FIXTURE(one_node, "only a frame's own source waits for its lookup") {
  frames.publish(1, {.others = {"ann"}}, 10, 0);
  respond_to_lookups();
  frames.publish(1, {.others = {"bob"}}, 11, 0);
  frames.publish(1, {.others = {"ann"}}, 12, 0);
  frames.publish(2, {.others = {"ann"}}, 13, 0);
  CHECK(sent == sends{{other, 10}, {other, 13}});
  CHECK(respond_to_lookups() == 1);
  CHECK(sent == sends{{other, 10}, {other, 13}, {other, 11}, {other, 12}});
}

TEST_CASE_FIXTURE(one_node,
                  "without an answer in time, all peers get the frame") {
  frames.publish(1, {.others = {"ann"}}, 10, 0);
  frames.expire(in_ms(limits::lookup_timeout) - 1);
  CHECK(sent.empty());
  frames.expire(in_ms(limits::lookup_timeout));
  CHECK(sent == sends{{leader, 10}, {other, 10}});
}

TEST_CASE_FIXTURE(one_node, "beyond the limit, held frames go to all peers") {
  for (std::size_t i = 0; i <= limits::held_frames_max; ++i)
    frames.publish(1, {.others = {"ann"}}, 10, 0);
  CHECK(frames.size() == 0);
  CHECK(sent.size() == 2 * (limits::held_frames_max + 1));
}

TEST_CASE_FIXTURE(one_node,
                  "a large group costs one lookup for each shard, once") {
  std::vector<user_id> members;
  for (int i = 0; i < 5000; ++i)
    members.emplace_back("u" + std::to_string(i));
  const audience group{std::make_shared<const std::vector<user_id>>(members)};
  frames.publish(1, group, 10, 0);
  CHECK(respond_to_lookups() == limits::shard_count);
  frames.publish(1, group, 11, 0);
  CHECK(respond_to_lookups() == 0);
  CHECK(sent == sends{{other, 10}, {other, 11}});
}

TEST_CASE_FIXTURE(one_node, "a user's second session costs no message") {
  node.subscribe({"ann"}, 1);
  CHECK(node.take_effects().mail.size() == 1);
  node.subscribe({"ann"}, 2);
  node.unsubscribe({"ann"});
  CHECK(node.take_effects().mail.empty());
}

TEST_CASE_FIXTURE(one_node, "a registry forgets a node that stays away") {
  node.receive({other, here, shard_id{0}, set_subscription{1, "ann", true}});
  node.link_down(other, 0);
  node.sweep(in_ms(limits::registry_forget_time) - 1);
  CHECK(node.count().listed == 1);
  node.sweep(in_ms(limits::registry_forget_time));
  CHECK(node.count().listed == 0);
}

TEST_CASE_FIXTURE(
  one_node,
  "a node that receives a join event briefly gets the group's frames") {
  const auto group = members_channel(conv_id{"g:1"});
  node.receive({leader, here, shard_of_channel("ann"), registry_notice{2, {}}});
  (void)node.find_route({.others = {"ann", group}});
  respond_to_lookups();
  const auto nodes = [&] { return node.find_route({.others = {group}}).nodes; };
  REQUIRE(nodes() == std::vector{other});
  (void)node.find_route({.others = {"ann"}, .joined = group});
  node.sweep(0);
  CHECK(nodes() == std::vector{leader, other});
  node.sweep(0);
  CHECK(nodes() == std::vector{other});
}

} // namespace held_frames_test
