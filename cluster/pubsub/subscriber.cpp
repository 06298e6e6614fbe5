// Notifies the registry and the publishers of this node's subscriptions.
#include "cluster/pubsub/subscriber.hpp"

#include "model/limits/pubsub.hpp"

#include <utility>

namespace caucus::cluster {

// -- subscribing and unsubscribing --------------------------------------------

void subscriber::subscribe(const channel& name, subscription_ticket ticket) {
  auto& own = wanted_[name];
  if (own.count++ == 0)
    start_change(name, own, {ticket});
  else if (own.unconfirmed != 0)
    changes_.at(own.unconfirmed).tickets.push_back(ticket);
  else
    shared_.confirmed.push_back(ticket);
}

void subscriber::unsubscribe(const channel& name) {
  if (const auto i = wanted_.find(name);
      i != wanted_.end() && i->second.count > 0 && --i->second.count == 0)
    start_change(name, i->second, {});
}

void subscriber::start_change(const channel& name, subscription& own,
                              std::vector<subscription_ticket> tickets) {
  const auto number = ++shared_.last_number;
  const auto position = changes_.try_emplace(changes_.end(), number);
  position->second = {.request = {number, name, own.count > 0},
                      .awaits_registry = true,
                      .tickets = std::move(tickets)};
  if (const auto before = std::exchange(own.unconfirmed, number); before != 0) {
    changes_.at(before).next = number;
    position->second.awaited = changes_.at(before).awaited;
  }
  if (registry_)
    shared_.tray.send(registry_->node, shard_, position->second.request);
  else
    notify_publishers(position, {});
}

void subscriber::receive(const publisher_list& response) {
  if (list_number_ != 0 && response.number == list_number_) {
    list_number_ = 0;
    return announce(registry_);
  }
  if (const auto i = changes_.find(response.number);
      i != changes_.end() && i->second.awaits_registry)
    notify_publishers(i, response.nodes);
}

/// Notifies the publishing nodes of a subscription change. Unreachable nodes
/// are skipped, because they start afresh when they reconnect. Peers that have
/// yet to acknowledge our `registry_notice` (`unsure_`) are notified too, and
/// process that notice first.
void subscriber::notify_publishers(changes::iterator position,
                                   const std::vector<node_id>& publishers) {
  auto& own = position->second;
  own.awaits_registry = false;
  for (const auto node : publishers)
    if (shared_.peers.contains(node))
      own.awaited.insert(node);
  for (const auto& [node, number] : unsure_)
    own.awaited.insert(node);
  if (const auto i = changes_.find(own.next); i != changes_.end())
    i->second.awaited.insert(own.awaited.begin(), own.awaited.end());
  for (const auto node : own.awaited)
    shared_.tray.send(node, shard_, subscription_notice{own.request});
  finish_if_acknowledged(position);
}

void subscriber::receive(node_id from, const notice_ack& ack) {
  if (const auto i = unsure_.find(from);
      i != unsure_.end() && i->second == ack.number)
    unsure_.erase(i);
  leave_old_registries();
  if (const auto i = changes_.find(ack.number); i != changes_.end()) {
    i->second.awaited.erase(from);
    finish_if_acknowledged(i);
  }
}

void subscriber::finish_if_acknowledged(changes::iterator position) {
  const auto& [number, own] = *position;
  if (own.awaits_registry || !own.awaited.empty())
    return;
  if (const auto i = wanted_.find(own.request.name);
      i != wanted_.end() && i->second.unconfirmed == number) {
    i->second.unconfirmed = 0;
    if (i->second.count == 0)
      wanted_.erase(i);
  }
  shared_.confirmed.insert(shared_.confirmed.end(), own.tickets.begin(),
                           own.tickets.end());
  changes_.erase(position);
}

// -- changes of the subscription registry and of cluster links ---------------

void subscriber::use_registry(std::optional<registry_id> next) {
  if (registry_)
    old_registries_.insert(registry_->node);
  registry_ = next;
  list_number_ = 0;
  if (announced_)
    announce(std::nullopt);
  for (auto i = changes_.begin(); i != changes_.end();)
    if (const auto position = i++; position->second.awaits_registry)
      notify_publishers(position, {});
  if (registry_)
    send_list();
  leave_old_registries();
}

/// Sends an empty subscription list to the nodes that used to host the shard's
/// subscription registry, to free their memory. This must wait until no
/// publisher relies on those registries.
void subscriber::leave_old_registries() {
  if (!unsure_.empty())
    return;
  for (const auto node : std::exchange(old_registries_, {}))
    if (!registry_ || node != registry_->node)
      shared_.tray.send(node, shard_, list_subscriptions{0, {}, true});
}

void subscriber::send_list() {
  list_number_ = ++shared_.last_number;
  list_subscriptions part{list_number_, {}, false};
  for (const auto& [name, own] : wanted_) {
    if (part.names.size() == limits::channels_per_mail_max)
      shared_.tray.send(registry_->node, shard_,
                        std::exchange(part, {list_number_, {}, false}));
    if (own.count > 0)
      part.names.push_back(name);
  }
  part.is_last = true;
  shared_.tray.send(registry_->node, shard_, std::move(part));
}

void subscriber::announce(std::optional<registry_id> listed_at) {
  announced_ = listed_at;
  for (const auto peer : shared_.peers)
    announce_to(peer);
}

void subscriber::announce_to(node_id peer) {
  const auto number = unsure_[peer] = ++shared_.last_number;
  shared_.tray.send(peer, shard_, registry_notice{number, announced_});
}

void subscriber::on_link_up(node_id peer) {
  old_registries_.insert(peer); // it may still hold old subscriptions
  announce_to(peer);
}

void subscriber::on_link_down(node_id peer) {
  unsure_.erase(peer);
  for (auto i = changes_.begin(); i != changes_.end();) {
    const auto position = i++;
    position->second.awaited.erase(peer);
    finish_if_acknowledged(position);
  }
  leave_old_registries();
}

} // namespace caucus::cluster
