// Chooses the connection to close when a node is at its connection limit.
#pragma once

#include "model/limits/shares.hpp"
#include "net/admission/client_address.hpp"

#include <functional>
#include <map>
#include <memory>
#include <mutex>
#include <set>
#include <unordered_map>

namespace caucus::net {

/// Connections of one kind, ranked by how many their IP prefix holds. Thread
/// safe. Must outlive its entries.
class eviction_order {
  struct remover {
    address_key prefix;
    std::uint64_t number;
    void operator()(eviction_order* order) const {
      const std::lock_guard lock{order->mutex_};
      order->take(prefix, number);
    }
  };

public:
  /// RAII handle that keeps a connection listed.
  using entry = std::unique_ptr<eviction_order, remover>;
  /// Starts to close a connection. May be called on any thread.
  using closer = std::function<void()>;

  [[nodiscard]] entry add(address_key prefix, closer close) {
    const std::lock_guard lock{mutex_};
    auto& own = by_prefix_[prefix];
    ranking_.erase({own.size(), prefix});
    own.emplace(++last_number_, std::move(close));
    rank(prefix, own.size());
    return {this, {prefix, last_number_}};
  }

  [[nodiscard]] std::size_t count(address_key prefix) {
    const std::lock_guard lock{mutex_};
    const auto own = by_prefix_.find(prefix);
    return own == by_prefix_.end() ? 0 : own->second.size();
  }

  /// Closes the oldest connection of the IP prefix that holds the most, if that
  /// is more than `held` and more than limits::protected_connections.
  bool evict_above(std::size_t held) {
    std::unique_lock lock{mutex_};
    if (ranking_.empty() || ranking_.rbegin()->first <= held)
      return false;
    const auto prefix = ranking_.rbegin()->second;
    const auto close = take(prefix, by_prefix_.at(prefix).begin()->first);
    lock.unlock();
    close();
    return true;
  }

private:
  void rank(address_key prefix, std::size_t held) {
    if (held > limits::protected_connections)
      ranking_.emplace(held, prefix);
  }

  /// Returns null if the connection has been evicted already.
  closer take(address_key prefix, std::uint64_t number) {
    auto& own = by_prefix_[prefix];
    ranking_.erase({own.size(), prefix});
    auto taken = own.extract(number);
    rank(prefix, own.size());
    if (own.empty())
      by_prefix_.erase(prefix);
    return taken ? std::move(taken.mapped()) : nullptr;
  }

  std::mutex mutex_;
  std::unordered_map<address_key, std::map<std::uint64_t, closer>> by_prefix_;
  std::set<std::pair<std::size_t, address_key>> ranking_;
  std::uint64_t last_number_ = 0;
};

} // namespace caucus::net
