// Tracks which peers are currently reachable.
#pragma once

#include "actors/messages/interfaces/link.hpp"
#include "support/memory_pool.hpp"

#include <map>
#include <mutex>
#include <shared_mutex>

namespace caucus {

/// This node's links to other nodes. Thread safe: links add and remove
/// themselves, and any actor may look them up.
class link_table {
public:
  /// See limits::link_memory_divisor and limits::partial_result_memory_divisor.
  const memory_pool_ptr send_memory = std::make_shared<memory_pool>();
  const memory_pool_ptr result_memory = std::make_shared<memory_pool>();

  /// The link to `peer`. Null if the peer cannot be reached now.
  [[nodiscard]] link_actor find(node_id peer) const {
    std::shared_lock lock{mutex_};
    const auto i = links_.find(peer);
    return i == links_.end() ? link_actor{} : i->second;
  }

  /// Whether no peer can be reached now.
  [[nodiscard]] bool empty() const {
    std::shared_lock lock{mutex_};
    return links_.empty();
  }

  void put(node_id peer, link_actor link) {
    std::unique_lock lock{mutex_};
    links_[peer] = std::move(link);
  }

  void drop(node_id peer) {
    std::unique_lock lock{mutex_};
    links_.erase(peer);
  }

  /// Registers a cluster link, which stays listed even while it is down.
  void add_link(node_id peer, link_actor link) {
    std::unique_lock lock{mutex_};
    all_[peer] = std::move(link);
  }

  void remove_link(node_id peer, const link_actor& link) {
    std::unique_lock lock{mutex_};
    // Keep the entry if a newer link has already replaced this one.
    if (const auto i = all_.find(peer); i != all_.end() && i->second == link)
      all_.erase(i);
  }

  /// The link to `peer`, up or down. Null if there is none.
  [[nodiscard]] link_actor find_link(node_id peer) const {
    std::shared_lock lock{mutex_};
    const auto i = all_.find(peer);
    return i == all_.end() ? link_actor{} : i->second;
  }

  void clear() {
    std::unique_lock lock{mutex_};
    links_.clear();
    all_.clear();
  }

  /// Calls `f(peer, link)` for links that are up. `f` must not change them.
  template <class F>
  void each(F f) const {
    std::shared_lock lock{mutex_};
    for (const auto& [peer, link] : links_)
      f(peer, link);
  }

private:
  mutable std::shared_mutex mutex_;
  std::map<node_id, link_actor> links_; // up; guarded by mutex_
  std::map<node_id, link_actor> all_;   // guarded by mutex_
};

} // namespace caucus
