// Caches which nodes subscribe to each pub/sub channel.
#include "cluster/pubsub/publisher.hpp"

#include "model/limits/pubsub.hpp"

#include <algorithm>
#include <utility>

namespace caucus::cluster {

namespace {

void add_sorted(std::vector<node_id>& nodes, node_id node) {
  if (const auto i = std::ranges::lower_bound(nodes, node);
      i == nodes.end() || *i != node)
    nodes.insert(i, node);
}

} // namespace

bool publisher::find(const channel& name, std::vector<node_id>& nodes) {
  for (const auto node : unlisted_)
    add_sorted(nodes, node);
  if (unlisted_.size() == shared_.peers.size())
    return true;
  const auto i = cache_.find(name);
  if (i == cache_.end() || i->second.lookup != 0)
    return false;
  i->second.was_used = true;
  for (const auto node : i->second.subscribers)
    if (shared_.peers.contains(node))
      add_sorted(nodes, node);
  return true;
}

// -- looking up the subscribers of a channel ----------------------------------

std::uint64_t publisher::ask(const channel& name) {
  if (const auto i = cache_.find(name); i != cache_.end())
    return i->second.lookup;
  if (unsent_.names.size() == limits::channels_per_mail_max)
    send_lookup();
  if (unsent_.names.empty()) {
    if (cache_.size() >= limits::cached_channels_max)
      forget_all();
    unsent_.number = ++shared_.last_number;
  }
  unsent_.names.push_back(name);
  return cache_[name].lookup = unsent_.number;
}

void publisher::send_lookup() {
  if (unsent_.names.empty())
    return;
  sent_.emplace(unsent_.number, unsent_.names);
  shared_.tray.send(registry_->node, shard_, std::exchange(unsent_, {}));
}

void publisher::receive(const lookup_response& response) {
  const auto asked = sent_.find(response.number);
  if (asked == sent_.end()
      || asked->second.size() != response.subscribers.size())
    return;
  for (std::size_t i = 0; i < response.subscribers.size(); ++i)
    if (const auto found = cache_.find(asked->second[i]);
        found != cache_.end() && found->second.lookup == response.number)
      found->second = {response.subscribers[i]};
  sent_.erase(asked);
  shared_.finished.push_back(response.number);
}

// -- subscription and cluster changes -----------------------------------------

void publisher::receive(node_id from, const set_subscription& change) {
  shared_.tray.send(from, shard_, notice_ack{change.number});
  const auto i = cache_.find(change.name);
  if (i == cache_.end())
    return;
  std::erase(i->second.subscribers, from);
  if (change.is_on)
    i->second.subscribers.push_back(from);
  // A subscriber lookup is in flight, and its response may be older or newer
  // than this notification. Evict the channel to force a new lookup.
  if (i->second.lookup != 0) {
    cache_.erase(i);
    shared_.tray.send(registry_->node, shard_, forget_channels{{change.name}});
  }
}

/// Handles a peer's announcement that it has sent its full subscription list to
/// a registry node. The peer sends no per-channel notifications for that list,
/// so a cache filled from the same registry is now stale.
void publisher::receive(node_id from, const registry_notice& notice) {
  announced_.erase(from);
  if (notice.registry)
    announced_.emplace(from, *notice.registry);
  if (notice.registry == registry_ && !cache_.empty())
    forget_all();
  find_unlisted();
  shared_.tray.send(from, shard_, notice_ack{notice.number});
}

void publisher::use_registry(std::optional<registry_id> next) {
  forget_all();
  registry_ = next;
  find_unlisted();
}

void publisher::on_link_changed(node_id peer) {
  announced_.erase(peer);
  find_unlisted();
  // The peer may still list this node as a publisher from before the connection
  // broke, so ask it to drop those records.
  shared_.tray.send(peer, shard_, forget_channels{});
}

void publisher::find_unlisted() {
  unlisted_.clear();
  for (const auto peer : shared_.peers)
    if (const auto i = announced_.find(peer);
        i == announced_.end() || i->second != registry_)
      unlisted_.push_back(peer);
}

// -- eviction -----------------------------------------------------------------

void publisher::forget_all() {
  for (const auto& [number, names] : std::exchange(sent_, {}))
    shared_.finished.push_back(number);
  cache_.clear();
  if (registry_)
    shared_.tray.send(registry_->node, shard_, forget_channels{});
}

void publisher::sweep() {
  std::vector<channel> unused;
  for (auto& [name, one] : cache_)
    if (one.lookup == 0 && !std::exchange(one.was_used, false))
      unused.push_back(name);
  for (const auto& name : unused)
    cache_.erase(name);
  if (!unused.empty())
    shared_.tray.send(registry_->node, shard_,
                      forget_channels{std::move(unused)});
}

} // namespace caucus::cluster
