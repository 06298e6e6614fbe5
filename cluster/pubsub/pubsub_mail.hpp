// The messages between subscribers, publishers and registries. They are sent
// between nodes, so the compatibility rules of support/codec.hpp apply.
#pragma once

#include "cluster/pubsub/channel.hpp"
#include "model/cluster/cluster.hpp"

#include <cstdint>
#include <optional>
#include <variant>
#include <vector>

namespace caucus::cluster {

/// Identifies a subscription registry (`channel_registry`) by node and process
/// run. Registries exist only in memory, so a restarted node has a different
/// registry.
struct registry_id {
  node_id node;
  boot_id boot;

  bool operator==(const registry_id&) const = default;
};

// Each request has an increasing `number`, which its response echoes.

// -- messages from a subscriber to the subscription registry ------------------

/// Subscribes to or unsubscribes from a channel. Response: `publisher_list`.
struct set_subscription {
  static constexpr unsigned wire_id = 1;
  std::uint64_t number = 0;
  channel name;
  bool is_on = false;
};

/// One chunk of the node's full subscription list for the shard. The last chunk
/// cancels all unlisted subscriptions, and its response is a `publisher_list`.
struct list_subscriptions {
  static constexpr unsigned wire_id = 2;
  std::uint64_t number = 0;
  std::vector<channel> names;
  bool is_last = false;
};

/// The nodes that have cached the channel's subscribers and must be notified.
struct publisher_list {
  static constexpr unsigned wire_id = 3;
  std::uint64_t number = 0;
  std::vector<node_id> nodes;
};

// -- messages from a subscriber to a publisher --------------------------------

/// Notifies a publishing node that the sender has subscribed to a channel or
/// unsubscribed from it. Response: `notice_ack`.
struct subscription_notice {
  static constexpr unsigned wire_id = 4;
  set_subscription change;
};

/// Announces which node's `channel_registry` holds all of the sender's
/// subscriptions for the shard. If `registry` is empty, the receiver must
/// forward all of the shard's events to the sender. Response: `notice_ack`.
struct registry_notice {
  static constexpr unsigned wire_id = 5;
  std::uint64_t number = 0;
  std::optional<registry_id> registry;
};

struct notice_ack {
  static constexpr unsigned wire_id = 6;
  std::uint64_t number = 0;
};

// -- messages from a publisher to the subscription registry -------------------

/// Requests the subscribers of channels, and registers the sender as their
/// publisher. Response: `lookup_response`.
struct lookup_channels {
  static constexpr unsigned wire_id = 7;
  std::uint64_t number = 0;
  std::vector<channel> names;
};

struct lookup_response {
  static constexpr unsigned wire_id = 8;
  std::uint64_t number = 0;
  std::vector<std::vector<node_id>> subscribers; // one list per channel name
};

/// Notifies the subscription registry that the sender no longer caches the
/// subscribers of these channels. An empty list means all channels of the
/// shard.
struct forget_channels {
  static constexpr unsigned wire_id = 9;
  std::vector<channel> names;
};

using pubsub_content
  = std::variant<set_subscription, list_subscriptions, publisher_list,
                 subscription_notice, registry_notice, notice_ack,
                 lookup_channels, lookup_response, forget_channels>;

/// A message about the channels of one shard.
struct pubsub_mail {
  node_id from;
  node_id to;
  shard_id shard;
  pubsub_content content;
};

/// Collects the outgoing messages of a `pubsub_node` and its components.
struct pubsub_outbox {
  node_id self;
  std::vector<pubsub_mail> mail{};

  void send(node_id to, shard_id shard, pubsub_content content) {
    mail.push_back({self, to, shard, std::move(content)});
  }
};

} // namespace caucus::cluster
