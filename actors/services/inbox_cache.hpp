// Keeps the long conversation lists of recent users in memory.
#pragma once

#include "model/ids.hpp"

#include <cstdint>
#include <list>
#include <memory>
#include <mutex>
#include <unordered_map>
#include <utility>

namespace caucus {

class inbox;

/// An LRU cache that all shards share. Thread safe, but an `inbox` is not, so
/// only the actor that has stored it, its `owner`, gets it back.
class inbox_cache {
public:
  struct entry {
    user_id user{};
    std::uint64_t owner = 0;
    std::shared_ptr<inbox> value{};
    std::size_t rows = 0;
    /// Without a `value`: lives as long as a request is loading the list.
    std::weak_ptr<void> loader{};
  };

  /// Returns an empty entry on a miss.
  [[nodiscard]] entry find(const user_id& user, std::uint64_t owner) const {
    const std::lock_guard lock{mutex_};
    const auto found = by_user_.find(user);
    return found != by_user_.end() && found->second->owner == owner
             ? *found->second
             : entry{};
  }

  /// Adds or replaces the user's entry, as the most recently used one.
  void store(entry added, std::size_t rows_max) {
    std::list<entry> evicted; // freed without the lock
    const std::lock_guard lock{mutex_};
    evict(added.user, evicted);
    rows_ += added.rows;
    order_.push_front(std::move(added));
    by_user_.emplace(order_.front().user, order_.begin());
    while (rows_ > rows_max)
      evict(order_.back().user, evicted);
  }

private:
  void evict(const user_id& user, std::list<entry>& into) {
    if (const auto found = by_user_.extract(user)) {
      rows_ -= found.mapped()->rows;
      into.splice(into.end(), order_, found.mapped());
    }
  }

  mutable std::mutex mutex_;
  std::list<entry> order_; // most recently used first
  std::unordered_map<user_id, std::list<entry>::iterator> by_user_;
  std::size_t rows_ = 0;
};

} // namespace caucus
