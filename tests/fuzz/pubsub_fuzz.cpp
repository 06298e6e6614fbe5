// Treats arbitrary bytes as subscription messages from a faulty peer. They must
// not crash a node, nor make it send to unknown nodes.
#include "cluster/pubsub/pubsub_node.hpp"
#include "support/codec.hpp"
#include "tests/fuzz/target.hpp"

#include <vector>

namespace caucus::pubsub_fuzz {

using namespace cluster;

FUZZ_TARGET(pubsub, input) {
  std::vector<pubsub_content> contents;
  if (!from_bytes(input, contents))
    return;
  const registry_id self{node_id{0}, boot_id{1}};
  const registry_id peer{node_id{1}, boot_id{1}};
  const user_id user{"ann"};
  const auto shard = shard_of(user);
  for (const auto leader : {self.node, peer.node}) {
    pubsub_node node{self};
    node.link_up(peer);
    node.set_leader(shard, leader);
    node.subscribe({user.value()}, 1);
    for (const auto& content : contents) {
      for (const auto to : node.find_route({.others = {user.value()}}).nodes)
        if (to != peer.node)
          std::abort();
      (void)node.take_effects();
      node.receive({peer.node, self.node, shard, content});
    }
    node.unsubscribe({user.value()});
    node.link_down(peer.node, 0);
    (void)node.take_effects();
  }
}

} // namespace caucus::pubsub_fuzz
