// Tracks which nodes subscribe to the pub/sub channels that this node publishes
// on.
#pragma once

#include "cluster/pubsub/pubsub_mail.hpp"

#include <map>
#include <set>
#include <unordered_map>

namespace caucus::cluster {

/// Caches the subscribers of one shard's channels. Subscribers push updates to
/// the cache, like AFS callbacks (Howard et al., 1988).
///
/// Each peer announces which `channel_registry` holds its subscriptions. Unless
/// the cache was filled from that same registry, the peer gets every event.
class publisher {
public:
  /// State shared by the publishers of all shards.
  struct context {
    pubsub_outbox& tray;
    const std::set<node_id>& peers; // reachable peers
    std::uint64_t last_number = 0;
    /// The ids of the subscriber lookups that have completed or were abandoned.
    std::vector<std::uint64_t> finished{};
  };

  publisher(context& shared, shard_id shard) : shared_(shared), shard_(shard) {}

  /// Adds the peers that must receive the channel's events to the sorted
  /// `nodes`. Returns false on a cache miss; the caller must then call `ask`.
  [[nodiscard]] bool find(const channel& name, std::vector<node_id>& nodes);

  /// Queues a subscriber lookup and returns its number. `send_lookup` sends it.
  [[nodiscard]] std::uint64_t ask(const channel& name);
  void send_lookup();

  /// Evicts the cached channels on which nothing was published since the last
  /// call.
  void sweep();

  /// Call this when the shard's subscription registry moves or restarts. Pass
  /// nullopt if no registry is reachable.
  void use_registry(std::optional<registry_id> next);
  /// Call this when a peer connects or disconnects, after updating
  /// `context::peers`.
  void on_link_changed(node_id peer);

  void receive(const lookup_response& response);
  void receive(node_id from, const set_subscription& change);
  void receive(node_id from, const registry_notice& notice);

  [[nodiscard]] std::size_t size() const noexcept { return cache_.size(); }

private:
  struct entry {
    std::vector<node_id> subscribers;
    std::uint64_t lookup = 0; // the lookup in flight, or 0 if it completed
    bool was_used = true;
  };

  void forget_all();
  void find_unlisted();

  context& shared_;
  shard_id shard_;
  std::optional<registry_id> registry_;
  std::map<node_id, registry_id> announced_;
  std::vector<node_id> unlisted_; // peers that are sent every event
  std::unordered_map<channel, entry> cache_;
  lookup_channels unsent_;
  std::map<std::uint64_t, std::vector<channel>> sent_; // lookups in flight
};

} // namespace caucus::cluster
