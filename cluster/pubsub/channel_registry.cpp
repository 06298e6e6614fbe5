// Records which nodes subscribe to, and which publish on, each pub/sub channel.
#include "cluster/pubsub/channel_registry.hpp"

#include <algorithm>

namespace caucus::cluster {

void channel_registry::remove_subscriber(entry& from, node_id node) {
  std::erase_if(from.subscribers,
                [node](const auto& row) { return row.node == node; });
}

template <class F>
void channel_registry::change_all(F change) {
  for (auto i = channels_.begin(); i != channels_.end();) {
    change(i->second);
    i = i->second.empty() ? channels_.erase(i) : std::next(i);
  }
}

publisher_list channel_registry::set(node_id from,
                                     const set_subscription& change) {
  auto& found = channels_[change.name];
  remove_subscriber(found, from);
  if (change.is_on)
    found.subscribers.push_back({from, change.number});
  publisher_list response{change.number, found.publishers};
  if (found.empty())
    channels_.erase(change.name);
  return response;
}

void channel_registry::list(node_id from, const list_subscriptions& part) {
  for (const auto& name : part.names)
    (void)set(from, {part.number, name, true});
  // Drop stale subscriptions only after the last chunk of the node's
  // subscription list. If they were cleared up front, a lookup between two
  // chunks would miss a subscription.
  if (part.is_last)
    change_all([&](entry& one) {
      std::erase_if(one.subscribers, [&](const auto& row) {
        return row.node == from && row.number != part.number;
      });
    });
}

lookup_response channel_registry::look_up(node_id from,
                                          const lookup_channels& request) {
  lookup_response response{request.number, {}};
  for (const auto& name : request.names) {
    auto& found = channels_[name];
    if (std::ranges::count(found.publishers, from) == 0)
      found.publishers.push_back(from);
    auto& nodes = response.subscribers.emplace_back();
    for (const auto& row : found.subscribers)
      nodes.push_back(row.node);
  }
  return response;
}

void channel_registry::forget(node_id from, const forget_channels& request) {
  if (request.names.empty())
    change_all([from](entry& one) { std::erase(one.publishers, from); });
  for (const auto& name : request.names)
    if (const auto i = channels_.find(name); i != channels_.end()) {
      std::erase(i->second.publishers, from);
      if (i->second.empty())
        channels_.erase(i);
    }
}

void channel_registry::forget_node(node_id node) {
  change_all([node](entry& one) {
    remove_subscriber(one, node);
    std::erase(one.publishers, node);
  });
}

} // namespace caucus::cluster
