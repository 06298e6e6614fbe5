// The rendezvous point for the subscribers and publishers of a channel.
#pragma once

#include "cluster/pubsub/pubsub_mail.hpp"

#include <unordered_map>

namespace caucus::cluster {

/// Records which nodes subscribe to each channel of one shard, and which nodes
/// (the publishers) have looked up those subscribers. A lookup returns all
/// earlier subscribers, and a subscription returns all earlier publishers.
///
/// The registry does not check that its node leads the shard. A subscriber and
/// a publisher rely on a registry only while both use the same one.
class channel_registry {
public:
  [[nodiscard]] publisher_list set(node_id from,
                                   const set_subscription& change);
  void list(node_id from, const list_subscriptions& part);
  [[nodiscard]] lookup_response look_up(node_id from,
                                        const lookup_channels& request);
  void forget(node_id from, const forget_channels& request);

  /// Removes the node from all channels, both as subscriber and as publisher.
  void forget_node(node_id node);

  [[nodiscard]] std::size_t size() const noexcept { return channels_.size(); }

private:
  struct subscription_row {
    node_id node;
    std::uint64_t number = 0; // number of the request that created this row
  };

  struct entry {
    std::vector<subscription_row> subscribers;
    std::vector<node_id> publishers;

    [[nodiscard]] bool empty() const noexcept {
      return subscribers.empty() && publishers.empty();
    }
  };

  static void remove_subscriber(entry& from, node_id node);
  /// Calls `change` for each channel, and drops the channels that are left
  /// without subscribers and publishers.
  template <class F>
  void change_all(F change);

  std::unordered_map<channel, entry> channels_;
};

} // namespace caucus::cluster
