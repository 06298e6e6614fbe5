// Ensures that other nodes send this node the events that it subscribes to.
#pragma once

#include "cluster/pubsub/pubsub_mail.hpp"

#include <map>
#include <set>
#include <unordered_map>

namespace caucus::cluster {

/// A caller-chosen id for a subscribe request.
using subscription_ticket = std::uint64_t;

/// This node's subscriptions to the channels of one shard.
///
/// A new subscription is sent to the shard's `channel_registry`, and then to
/// each publisher that the registry returns. It is confirmed when all of them
/// have acknowledged it. From then on, every reachable node sends the channel's
/// events to this node.
///
/// While no registry holds the full subscription list, the node asks its peers
/// to send it every event of the shard.
class subscriber {
public:
  /// State shared by the subscribers of all shards.
  struct context {
    pubsub_outbox& tray;
    const std::set<node_id>& peers; // reachable peers
    std::uint64_t last_number = 0;
    /// The request ids of confirmed subscriptions. A request for several
    /// channels appears once per confirmed channel.
    std::vector<subscription_ticket> confirmed{};
  };

  subscriber(context& shared, shard_id shard)
    : shared_(shared), shard_(shard) {}

  /// Subscriptions are reference-counted: each `subscribe` needs a matching
  /// `unsubscribe`.
  void subscribe(const channel& name, subscription_ticket ticket);
  void unsubscribe(const channel& name);

  /// Call this when the shard's subscription registry moves or restarts. Pass
  /// nullopt if no registry is reachable.
  void use_registry(std::optional<registry_id> next);
  /// Call these when a peer connects or disconnects, after updating
  /// `context::peers`.
  void on_link_up(node_id peer);
  void on_link_down(node_id peer);

  void receive(const publisher_list& response);
  void receive(node_id from, const notice_ack& ack);

  [[nodiscard]] std::size_t size() const noexcept { return wanted_.size(); }

private:
  struct subscription {
    std::uint32_t count = 0;
    std::uint64_t unconfirmed = 0; // newest change in flight, or 0
  };

  /// A subscribe or unsubscribe that is not yet fully acknowledged. Publishers
  /// that are notified of it are also notified of the channel's next change.
  /// Otherwise a late notification could overwrite newer state that a publisher
  /// has just read from the registry.
  struct change {
    set_subscription request;
    std::uint64_t next = 0; // the next change of the same channel, or 0
    bool awaits_registry = false;
    std::set<node_id> awaited{}; // publishers that have yet to acknowledge
    std::vector<subscription_ticket> tickets{};
  };
  using changes = std::map<std::uint64_t, change>;

  void start_change(const channel& name, subscription& own,
                    std::vector<subscription_ticket> tickets);
  void notify_publishers(changes::iterator position,
                         const std::vector<node_id>& publishers);
  void finish_if_acknowledged(changes::iterator position);
  void send_list();
  void leave_old_registries();
  void announce(std::optional<registry_id> listed_at);
  void announce_to(node_id peer);

  context& shared_;
  shard_id shard_;
  /// This node's subscriptions, including those whose unsubscribe is in flight.
  std::unordered_map<channel, subscription> wanted_;
  changes changes_;
  std::optional<registry_id> registry_;
  std::uint64_t list_number_ = 0; // `list_subscriptions` in flight, or 0
  std::optional<registry_id> announced_;
  /// Peers that have not acknowledged our latest announcement of which registry
  /// holds our subscriptions, each with the announcement's request number. They
  /// may still use an older registry, so they are notified of every
  /// subscription change directly.
  std::map<node_id, std::uint64_t> unsure_;
  // Former registry nodes that may still list this node as a subscriber.
  std::set<node_id> old_registries_;
};

} // namespace caucus::cluster
