// Makes sure that other nodes send this node the frames that it wants.
#pragma once

#include "cluster/pubsub/pubsub_mail.hpp"

#include <map>
#include <set>
#include <unordered_map>

namespace caucus::cluster {

/// The caller's number for a request to subscribe.
using subscription_ticket = std::uint64_t;

/// This node's subscriptions to the channels of one shard.
///
/// A new subscription goes to the registry, and then to each publisher that
/// the registry names. It is confirmed when all of them have answered. From
/// then on, no node in reach leaves this node out of a frame of the channel.
///
/// While no registry has all subscriptions, the node asks its peers for every
/// frame of the shard. Plain class.
class subscriber {
public:
  /// What the subscribers of all shards share.
  struct context {
    mail_tray& tray;
    const std::set<node_id>& peers; // those in reach
    std::uint64_t last_number = 0;
    /// One item for each channel of a request that was confirmed.
    std::vector<subscription_ticket> confirmed{};
  };

  subscriber(context& shared, shard_id shard)
    : shared_(shared), shard_(shard) {}

  /// Subscriptions are counted: each `subscribe` needs one `unsubscribe`.
  void subscribe(const channel& name, subscription_ticket ticket);
  void unsubscribe(const channel& name);

  /// Call this when the registry changes. Empty: there is none in reach.
  void use_registry(std::optional<registry_id> next);
  /// Call these after `context::peers` has changed.
  void on_link_up(node_id peer);
  void on_link_down(node_id peer);

  void receive(const publisher_list& answer);
  void receive(node_id from, const notice_ack& ack);

  [[nodiscard]] std::size_t size() const noexcept { return wanted_.size(); }

private:
  struct subscription {
    std::uint32_t count = 0;
    std::uint64_t unconfirmed = 0; // the number of its newest change; 0: none
  };

  /// A subscription that begins or ends, until all have answered. Whoever gets
  /// its notice also gets the next one. Otherwise a late notice could undo what
  /// a publisher has just read in the registry.
  struct change {
    set_subscription request;
    std::uint64_t next = 0; // the next change of the same channel; 0: none
    bool awaits_registry = false;
    std::set<node_id> awaited{}; // publishers
    std::vector<subscription_ticket> tickets{};
  };
  using changes = std::map<std::uint64_t, change>;

  void start_change(const channel& name, subscription& own,
                    std::vector<subscription_ticket> tickets);
  void tell_publishers(changes::iterator position,
                       const std::vector<node_id>& publishers);
  void finish_if_answered(changes::iterator position);
  void send_list();
  void leave_old_registries();
  void announce(std::optional<registry_id> listed_at);
  void announce_to(node_id peer);

  context& shared_;
  shard_id shard_;
  std::unordered_map<channel, subscription> wanted_; // also while it ends
  changes changes_;
  std::optional<registry_id> registry_;
  std::uint64_t list_number_ = 0; // of the list on its way there; 0: none
  std::optional<registry_id> announced_;
  /// Peers that may still believe an older announcement, and the newest one's
  /// number. No registry knows that they must be told.
  std::map<node_id, std::uint64_t> unsure_;
  std::set<node_id> old_registries_; // may still list this node
};

} // namespace caucus::cluster
