// The place where the subscribers and the publishers of a channel meet.
#pragma once

#include "cluster/pubsub/pubsub_mail.hpp"

#include <unordered_map>

namespace caucus::cluster {

/// Knows for the channels of one shard which nodes subscribe, and which nodes
/// have asked about that. Of a subscription and a lookup, the later one always
/// learns of the earlier one.
///
/// It does not know whether its node leads the shard: subscribers and
/// publishers use it only while they agree on it. Plain class.
class channel_registry {
public:
  [[nodiscard]] publisher_list set(node_id from,
                                   const set_subscription& change);
  void list(node_id from, const list_subscriptions& part);
  [[nodiscard]] lookup_answer look_up(node_id from,
                                      const lookup_channels& request);
  void forget(node_id from, const forget_channels& request);

  /// Drops all that the node has told or asked.
  void forget_node(node_id node);

  [[nodiscard]] std::size_t size() const noexcept { return channels_.size(); }

private:
  struct subscription_row {
    node_id node;
    std::uint64_t number = 0; // of the request that made it
  };

  struct entry {
    std::vector<subscription_row> subscribers;
    std::vector<node_id> publishers;

    [[nodiscard]] bool empty() const noexcept {
      return subscribers.empty() && publishers.empty();
    }
  };

  static void remove_subscriber(entry& from, node_id node);
  /// Calls `change` for each entry, and drops those that are empty then.
  template <class F>
  void change_all(F change);

  std::unordered_map<channel, entry> channels_;
};

} // namespace caucus::cluster
