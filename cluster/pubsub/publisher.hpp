// Knows which nodes want the frames that this node sends.
#pragma once

#include "cluster/pubsub/pubsub_mail.hpp"

#include <map>
#include <set>
#include <unordered_map>

namespace caucus::cluster {

/// A cache of the subscribers of one shard's channels. Subscribers keep it up
/// to date with notices, like the callbacks of AFS (Howard et al., 1988).
///
/// The cache counts for a peer only while that peer has announced the same
/// registry that filled it. Any other peer gets every frame. Plain class.
class publisher {
public:
  /// What the publishers of all shards share.
  struct context {
    mail_tray& tray;
    const std::set<node_id>& peers; // those in reach
    std::uint64_t last_number = 0;
    /// Lookups that were answered, or never will be.
    std::vector<std::uint64_t> finished{};
  };

  publisher(context& shared, shard_id shard) : shared_(shared), shard_(shard) {}

  /// Adds the peers that must get a frame of the channel to the sorted `nodes`.
  /// False: there may be more. Then call `ask`.
  [[nodiscard]] bool find(const channel& name, std::vector<node_id>& nodes);

  /// Returns the number of the lookup to wait for. `send_lookup` sends it.
  [[nodiscard]] std::uint64_t ask(const channel& name);
  void send_lookup();

  /// Forgets the channels that had no frame since the last call.
  void sweep();

  /// Call this when the registry changes. Empty: there is none in reach.
  void use_registry(std::optional<registry_id> next);
  /// Call this after `context::peers` has changed.
  void on_link_changed(node_id peer);

  void receive(const lookup_answer& answer);
  void receive(node_id from, const set_subscription& change);
  void receive(node_id from, const registry_notice& notice);

  [[nodiscard]] std::size_t size() const noexcept { return cache_.size(); }

private:
  struct entry {
    std::vector<node_id> subscribers;
    std::uint64_t lookup = 0; // 0: it was answered
    bool was_used = true;
  };

  void forget_all();
  void find_unlisted();

  context& shared_;
  shard_id shard_;
  std::optional<registry_id> registry_;
  std::map<node_id, registry_id> announced_;
  std::vector<node_id> unlisted_; // peers for which the cache does not count
  std::unordered_map<channel, entry> cache_;
  lookup_channels unsent_;
  std::map<std::uint64_t, std::vector<channel>> sent_; // without an answer
};

} // namespace caucus::cluster
