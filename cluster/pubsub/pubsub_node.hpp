// One node's part in finding out who gets a frame
// (docs/internals/decisions/0049-frames-go-to-subscribers.md).
#pragma once

#include "cluster/pubsub/channel_registry.hpp"
#include "cluster/pubsub/publisher.hpp"
#include "cluster/pubsub/subscriber.hpp"
#include "model/time.hpp"

#include <array>
#include <memory>

namespace caucus::cluster {

/// The channels of one frame.
struct audience {
  std::shared_ptr<const std::vector<user_id>> users{}; // may be null
  std::vector<channel> others{};
  /// The nodes that get this frame will subscribe to this channel. They get its
  /// frames in the meantime. Empty: none.
  channel joined{};
};

/// The peers that get a frame.
struct route {
  std::vector<node_id> nodes{}; // sorted
  /// Not 0: `nodes` is incomplete. Try again when this lookup has finished.
  std::uint64_t lookup = 0;
};

/// A subscriber, a publisher and a registry for each shard.
///
/// Links must keep messages in order, and lose some only when they go down. A
/// peer's messages must be received after its link is reported up. The caller
/// must repair what a broken link has lost, by `resync`. Plain class.
class pubsub_node {
public:
  /// What the caller must do after any call.
  struct effects {
    std::vector<pubsub_mail> mail{};              // for peers in reach
    std::vector<subscription_ticket> confirmed{}; // requests of `subscribe`
    std::vector<std::uint64_t> finished{};        // lookups
  };

  explicit pubsub_node(registry_id self);
  pubsub_node(const pubsub_node&) = delete;
  pubsub_node& operator=(const pubsub_node&) = delete;

  /// `ticket` is confirmed when all peers in reach send this node the frames of
  /// all these channels. Each `subscribe` needs one `unsubscribe`.
  void subscribe(const std::vector<channel>& names, subscription_ticket ticket);
  void unsubscribe(const std::vector<channel>& names);

  /// Starts the lookups that the frame needs.
  [[nodiscard]] route find_route(const audience& receivers);

  /// A shard's registry is on the node that has served the shard last.
  void set_leader(shard_id shard, node_id node);
  void link_up(registry_id peer);
  void link_down(node_id peer, mono_ms now);
  void receive(const pubsub_mail& mail);

  /// Call this every limits::channel_sweep_interval.
  void sweep(mono_ms now);

  [[nodiscard]] effects take_effects();
  [[nodiscard]] const std::set<node_id>& peers() const noexcept {
    return peers_;
  }

  /// How many channels this node subscribes to, caches, and has in registries.
  struct sizes {
    std::size_t subscribed = 0;
    std::size_t cached = 0;
    std::size_t listed = 0;
  };
  [[nodiscard]] sizes count() const;

private:
  struct shard_parts {
    subscriber subscriptions;
    publisher cache;
    channel_registry listed{};
    std::optional<node_id> leader{};
    std::optional<registry_id> in_use{};
  };

  route find_subscribers(const std::vector<user_id>& users,
                         const std::vector<channel>& others);
  void choose_registry(shard_parts& shard);
  shard_parts& parts_of(const channel& name);

  std::set<node_id> peers_;
  std::map<node_id, boot_id> boots_; // of the peers, and of this node
  std::map<node_id, mono_ms> down_since_;
  mail_tray tray_;
  subscriber::context subscribers_{tray_, peers_};
  publisher::context publishers_{tray_, peers_};
  std::vector<shard_parts> shards_;
  std::size_t next_swept_ = 0;
  /// The channels of each request that are not confirmed yet.
  std::map<subscription_ticket, std::size_t> open_tickets_;
  /// See `audience::joined`: the nodes since the last sweep, and the one
  /// before.
  std::array<std::map<channel, std::set<node_id>>, 2> joining_;
};

} // namespace caucus::cluster
