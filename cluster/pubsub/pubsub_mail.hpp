// The messages between subscribers, publishers and registries. They go to
// other nodes, so the rule of support/codec.hpp holds.
#pragma once

#include "cluster/pubsub/channel.hpp"
#include "model/cluster/cluster.hpp"

#include <cstdint>
#include <optional>
#include <variant>
#include <vector>

namespace caucus::cluster {

/// One run of a node. A registry is only in memory, so after a restart it is
/// another one.
struct registry_id {
  node_id node;
  boot_id boot;

  bool operator==(const registry_id&) const = default;
};

// Each request has a `number` that rises, and its answer repeats it.

// -- from a subscriber to the registry ----------------------------------------

/// The node begins or ends its subscription. Answered by `publisher_list`.
struct set_subscription {
  static constexpr unsigned wire_id = 1;
  std::uint64_t number = 0;
  channel name;
  bool is_on = false;
};

/// A part of all the node's subscriptions in the shard. The last part ends
/// those that no part has named, and is answered by `publisher_list`.
struct list_subscriptions {
  static constexpr unsigned wire_id = 2;
  std::uint64_t number = 0;
  std::vector<channel> names;
  bool is_last = false;
};

/// The nodes that remember the channel's subscribers, and must be told.
struct publisher_list {
  static constexpr unsigned wire_id = 3;
  std::uint64_t number = 0;
  std::vector<node_id> nodes;
};

// -- from a subscriber to a publisher -----------------------------------------

/// Repeats a `set_subscription`. Answered by `notice_ack`.
struct subscription_notice {
  static constexpr unsigned wire_id = 4;
  set_subscription change;
};

/// This registry has all of the node's subscriptions in the shard. Without a
/// registry, the node wants every frame. Answered by `notice_ack`.
struct registry_notice {
  static constexpr unsigned wire_id = 5;
  std::uint64_t number = 0;
  std::optional<registry_id> registry;
};

struct notice_ack {
  static constexpr unsigned wire_id = 6;
  std::uint64_t number = 0;
};

// -- from a publisher to the registry -----------------------------------------

/// Asks for the subscribers of channels. From now on the node is a publisher of
/// them. Answered by `lookup_answer`.
struct lookup_channels {
  static constexpr unsigned wire_id = 7;
  std::uint64_t number = 0;
  std::vector<channel> names;
};

struct lookup_answer {
  static constexpr unsigned wire_id = 8;
  std::uint64_t number = 0;
  std::vector<std::vector<node_id>> subscribers; // in the order of the names
};

/// The node no longer remembers these channels. Empty: none of the shard.
struct forget_channels {
  static constexpr unsigned wire_id = 9;
  std::vector<channel> names;
};

using pubsub_content
  = std::variant<set_subscription, list_subscriptions, publisher_list,
                 subscription_notice, registry_notice, notice_ack,
                 lookup_channels, lookup_answer, forget_channels>;

/// A message about the channels of one shard.
struct pubsub_mail {
  node_id from;
  node_id to;
  shard_id shard;
  pubsub_content content;
};

/// Where a part of `pubsub_node` puts the messages that it sends.
struct mail_tray {
  node_id self;
  std::vector<pubsub_mail> mail{};

  void send(node_id to, shard_id shard, pubsub_content content) {
    mail.push_back({self, to, shard, std::move(content)});
  }
};

} // namespace caucus::cluster
