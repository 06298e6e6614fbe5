// Tracks a shard's child actors, with their request counts and idle times.
#pragma once

#include "model/time.hpp"

#include <cstdint>
#include <list>
#include <unordered_map>
#include <utility>

namespace caucus {

/// Child actors by key, kept in LRU order so that idle children are found
/// without a full scan. `Handle` can be any type. Child ids must never be
/// reused.
template <class Key, class Handle>
class child_table {
public:
  using child_id = std::uint64_t;

  /// Returns the child actor for `key` and counts one request to it. Null if
  /// there is none.
  const Handle* use(const Key& key, mono_ms now) {
    const auto i = by_key_.find(key);
    if (i == by_key_.end())
      return nullptr;
    auto& child = *i->second;
    ++child.forwarded;
    child.used = now;
    children_.splice(children_.end(), children_, i->second);
    return &child.handle;
  }

  /// Returns the child actor for `key`, or null. Unlike `use`, does not count a
  /// request.
  [[nodiscard]] const Handle* find(const Key& key) const {
    const auto i = by_key_.find(key);
    return i == by_key_.end() ? nullptr : &i->second->handle;
  }

  /// Returns the key of a child, or null if the child is unknown.
  [[nodiscard]] const Key* find_key(child_id id) const {
    const auto i = by_id_.find(id);
    return i == by_id_.end() ? nullptr : &i->second->key;
  }

  /// Adds a child actor for a new key, with a request count of 0.
  void add(const Key& key, Handle handle, child_id id, mono_ms now) {
    children_.push_back({key, std::move(handle), id, 0, now});
    const auto i = std::prev(children_.end());
    by_key_.emplace(key, i);
    by_id_.emplace(id, i);
  }

  /// Handles a child's request to stop after `handled` calls. Returns false if
  /// another call is still in flight to it. Otherwise removes the child, so
  /// that the next call for its key spawns a new actor.
  bool release(child_id id, std::uint64_t handled) {
    const auto i = by_id_.find(id);
    if (i != by_id_.end() && i->second->forwarded != handled)
      return false;
    // An unknown child was already removed, so it is safe to let it stop.
    forget(id);
    return true;
  }

  /// Removes a child, for example after a crash. Returns false if it is
  /// unknown.
  bool forget(child_id id) {
    const auto i = by_id_.find(id);
    if (i == by_id_.end())
      return false;
    by_key_.erase(i->second->key);
    children_.erase(i->second);
    by_id_.erase(i);
    return true;
  }

  /// Calls `f(handle)` for every child that has been idle for at least `span`,
  /// least recently used first. `f` must not modify the table.
  template <class F>
  void each_idle(mono_ms now, mono_ms span, F f) const {
    for (const auto& child : children_) {
      if (now - child.used < span)
        return;
      f(child.handle);
    }
  }

  template <class F>
  void each(F f) const {
    for (const auto& child : children_)
      f(child.handle);
  }

  [[nodiscard]] std::size_t size() const noexcept { return children_.size(); }

  void clear() {
    by_id_.clear();
    by_key_.clear();
    children_.clear();
  }

private:
  struct child {
    Key key;
    Handle handle;
    child_id id;
    std::uint64_t forwarded;
    mono_ms used;
  };
  using position = typename std::list<child>::iterator;

  std::list<child> children_; // least recently used first
  std::unordered_map<Key, position> by_key_;
  std::unordered_map<child_id, position> by_id_;
};

} // namespace caucus
