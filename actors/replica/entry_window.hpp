// The newest entries of a shard's Raft log, in memory.
#pragma once

#include "cluster/raft/invariant.hpp"
#include "model/log/log.hpp"

#include <cstddef>
#include <deque>
#include <vector>

namespace caucus {

/// A contiguous in-memory range of the Raft log. Holds entries until they are
/// applied, so that the write path needs no disk read, plus recently applied
/// entries for retransmission to followers. It is empty after startup. If the
/// applier is slow, committed entries may be evicted before they are applied.
class entry_window {
public:
  /// Appends the next consecutive Raft log entry. An empty cache accepts any
  /// index.
  void append(const log_entry& entry) {
    replication::require(entries_.empty()
                           || entry.index.value()
                                == entries_.back().index.value() + 1,
                         "cached log entries must be contiguous");
    entries_.push_back(entry);
    bytes_ += memory_of(entry);
  }

  /// Removes the Raft log entries from `index` on: they are no longer valid.
  void truncate_from(log_index index) {
    while (!entries_.empty() && entries_.back().index >= index) {
      bytes_ -= memory_of(entries_.back());
      entries_.pop_back();
    }
  }

  /// Evicts the oldest Raft log entries, up to and including `index`, until the
  /// cache has shrunk to about `keep_bytes`.
  void drop_to(log_index index, std::size_t keep_bytes = 0) {
    while (!entries_.empty() && entries_.front().index <= index
           && (keep_bytes == 0 || bytes_ > keep_bytes)) {
      bytes_ -= memory_of(entries_.front());
      entries_.pop_front();
    }
  }

  [[nodiscard]] bool holds(log_index index) const noexcept {
    return !entries_.empty() && entries_.front().index <= index
           && index <= entries_.back().index;
  }

  /// Returns the lowest cached Raft log index, or 0 if the cache is empty.
  [[nodiscard]] log_index first() const noexcept {
    return entries_.empty() ? log_index{} : entries_.front().index;
  }

  /// Returns the cached Raft log entries in [from, to], up to about `bytes_max`
  /// bytes but at least one entry. `from` must be cached.
  [[nodiscard]] std::vector<log_entry> range(log_index from, log_index to,
                                             std::size_t bytes_max) const {
    replication::require(holds(from),
                         "the first requested log entry must be cached");
    std::vector<log_entry> out;
    std::size_t bytes = 0;
    auto at = from.value() - entries_.front().index.value();
    for (; at < entries_.size() && entries_[at].index <= to; ++at) {
      bytes += entries_[at].payload->size();
      if (!out.empty() && bytes > bytes_max)
        break;
      out.push_back(entries_[at]);
    }
    return out;
  }

private:
  static std::size_t memory_of(const log_entry& entry) {
    return entry.payload->size() + sizeof(log_entry);
  }

  std::deque<log_entry> entries_;
  std::size_t bytes_ = 0; // memory of all entries, roughly
};

} // namespace caucus
