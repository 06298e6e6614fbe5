// An LRU cache of the decoded rows that the state machine uses most.
#pragma once

#include "storage/apply/invariants.hpp"
#include "support/invariant.hpp"

#include <cstddef>
#include <list>
#include <string>
#include <string_view>
#include <unordered_map>
#include <utility>
#include <vector>

namespace caucus::storage {

/// Decoded rows by key. A changed row is written once per batch, even if many
/// commands change it. Pointers to entries stay valid until `erase`, `trim` or
/// `clear`. For one thread only.
template <class Row>
class apply_cache {
public:
  struct entry {
    std::string key;
    Row row;
    bool dirty = false;
    high_water_marks<Row> stored{row};
  };

  /// `rows_max` is how many rows `trim` keeps.
  explicit apply_cache(std::size_t rows_max) : rows_max_(rows_max) {}

  /// Null if the row is not cached. It may still exist on disk.
  entry* find(std::string_view key) {
    auto found = by_key_.find(key);
    if (found == by_key_.end())
      return nullptr;
    order_.splice(order_.begin(), order_, found->second);
    return &*found->second;
  }

  entry* add(std::string key, Row row) {
    order_.push_front(entry{std::move(key), std::move(row)});
    by_key_.emplace(order_.front().key, order_.begin());
    return &order_.front();
  }

  /// Call it after changing the row of `entry`, so that `flush` writes it.
  void changed(entry& entry) {
    if (!entry.dirty) {
      entry.dirty = true;
      dirty_.push_back(&entry);
    }
  }

  /// Removes a row that was deleted. Do not use `entry` afterwards.
  void erase(entry& entry) {
    std::erase(dirty_, &entry);
    const auto found = by_key_.find(entry.key);
    const auto position = found->second;
    by_key_.erase(found); // erase first: the map's key points into the entry
    order_.erase(position);
  }

  /// Calls `put(key, row)` for each changed row, in the order of change.
  template <class Put>
  void flush(Put&& put) {
    for (auto* one : dirty_) {
      check_changed_row(one->row, one->stored);
      one->stored = high_water_marks<Row>{one->row};
      put(one->key, one->row);
      one->dirty = false;
    }
    dirty_.clear();
  }

  /// Drops the oldest rows beyond `rows_max`. Call it between batches.
  void trim() {
    check_invariant(dirty_.empty(),
                    "changed rows must be written before they are evicted");
    while (order_.size() > rows_max_) {
      by_key_.erase(order_.back().key);
      order_.pop_back();
    }
  }

  /// Drops all rows. Call it when they may differ from those on disk.
  void clear() {
    dirty_.clear();
    by_key_.clear();
    order_.clear();
  }

  [[nodiscard]] std::size_t size() const noexcept { return order_.size(); }

private:
  std::size_t rows_max_;
  std::list<entry> order_; // most recently used first
  std::unordered_map<std::string_view, typename std::list<entry>::iterator>
    by_key_; // the keys point into `order_`
  std::vector<entry*> dirty_;
};

} // namespace caucus::storage
