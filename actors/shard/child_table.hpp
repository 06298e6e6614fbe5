// Remembers the actors that a shard has started, how many calls each one got,
// and which ones have been idle for long.
#pragma once

#include "model/time.hpp"

#include <cstdint>
#include <list>
#include <unordered_map>
#include <utility>

namespace caucus {

/// Children by key, in the order of their last use, so that a search for idle
/// ones skips the busy ones. Plain class: `Handle` is any value. No two
/// children ever have the same `id`.
template <class Key, class Handle>
class child_table {
public:
  using child_id = std::uint64_t;

  /// Finds the key's child and counts one call to it. Null: `add` one first.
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

  /// Finds the key's child, and counts no call. Null: there is none.
  [[nodiscard]] const Handle* find(const Key& key) const {
    const auto i = by_key_.find(key);
    return i == by_key_.end() ? nullptr : &i->second->handle;
  }

  /// Adds a child for a key that has none. Its count of calls starts at 0.
  void add(const Key& key, Handle handle, child_id id, mono_ms now) {
    children_.push_back({key, std::move(handle), id, 0, now});
    const auto i = std::prev(children_.end());
    by_key_.emplace(key, i);
    by_id_.emplace(id, i);
  }

  /// Whether the child, which has handled `handled` calls, may end. False while
  /// another call is on its way to it. If true, the child is forgotten, and the
  /// next call for its key starts a new one.
  bool release(child_id id, std::uint64_t handled) {
    const auto i = by_id_.find(id);
    if (i != by_id_.end() && i->second->forwarded != handled)
      return false;
    forget(id); // if it was forgotten before, no call goes to it any more
    return true;
  }

  /// Forgets a child that crashed. False: it was forgotten before.
  bool forget(child_id id) {
    const auto i = by_id_.find(id);
    if (i == by_id_.end())
      return false;
    by_key_.erase(i->second->key);
    children_.erase(i->second);
    by_id_.erase(i);
    return true;
  }

  /// Calls `f(handle)` for every child that was last used `span` ago or
  /// earlier, the longest idle first. `f` must not change the table.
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

  std::list<child> children_; // the longest idle first
  std::unordered_map<Key, position> by_key_;
  std::unordered_map<child_id, position> by_id_;
};

} // namespace caucus
