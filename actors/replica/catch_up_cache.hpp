// Caches older Raft log entries, read from disk for lagging followers.
#pragma once

#include "model/limits.hpp"
#include "model/log/log.hpp"
#include "model/time.hpp"

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <deque>
#include <optional>
#include <vector>

namespace caucus {

/// A non-blocking cache of Raft log ranges. On a miss, `range` queues a read,
/// the owner performs it, and Raft finds the entries on its next attempt. The
/// next range is prefetched when a follower is halfway through the current one,
/// so the follower waits only once. Holds at most `limits::follower_reads_max`
/// ranges.
class catch_up_cache {
public:
  /// A range of Raft log entries to read from disk.
  struct job {
    log_index from;
    log_index to; // inclusive
    std::uint64_t number = 0;
  };

  /// Returns the cached Raft log entries in [from, to]. If `from` is not
  /// cached, queues a read and returns nothing. `disk_end` is the last index
  /// that is only on disk.
  [[nodiscard]] std::vector<log_entry> range(log_index from, log_index to,
                                             log_index disk_end, mono_ms now) {
    auto* here = find(from);
    if (here == nullptr) {
      want(from, disk_end);
      return {};
    }
    here->used = now;
    const auto& entries = here->entries;
    const auto at = from.value() - entries.front().index.value();
    const log_index next{entries.back().index.value() + 1};
    if (at >= entries.size() / 2 && next <= disk_end && find(next) == nullptr)
      want(next, disk_end);
    const auto count = std::min<std::uint64_t>(entries.size() - at,
                                               to.value() - from.value() + 1);
    const auto begin = entries.begin() + static_cast<std::ptrdiff_t>(at);
    return {begin, begin + static_cast<std::ptrdiff_t>(count)};
  }

  /// Returns the next read to perform, or nullopt while a read is in flight.
  /// The caller must complete each read by calling `came`.
  [[nodiscard]] std::optional<job> next_read() {
    if (reading_ || wanted_.empty())
      return std::nullopt;
    reading_ = wanted_.front();
    wanted_.pop_front();
    return reading_;
  }

  /// Caches the result of a read. Ignores a result that is empty (the read
  /// failed) or starts at another index (the log was compacted meanwhile).
  void came(const job& job, std::vector<log_entry> entries, mono_ms now) {
    if (!reading_ || reading_->number != job.number)
      return;
    reading_.reset();
    if (entries.empty() || entries.front().index != job.from)
      return;
    if (pieces_.size() >= limits::follower_reads_max)
      pieces_.erase(std::ranges::min_element(pieces_, {}, &piece::used));
    pieces_.push_back({std::move(entries), now});
  }

  /// Evicts ranges that no follower has used recently. Cheap to call often.
  void drop_idle(mono_ms now) {
    std::erase_if(pieces_, [now](const piece& one) {
      return one.used + in_ms(limits::follower_reads_idle) <= now;
    });
  }

  /// Empties the cache. The result of an in-flight read is discarded too,
  /// because job numbers are never reused.
  void clear() {
    pieces_.clear();
    wanted_.clear();
    reading_.reset();
  }

  [[nodiscard]] std::size_t size() const noexcept { return pieces_.size(); }

private:
  struct piece {
    std::vector<log_entry> entries; // contiguous, not empty
    mono_ms used;
  };

  piece* find(log_index index) {
    for (auto& one : pieces_)
      if (one.entries.front().index <= index
          && index <= one.entries.back().index)
        return &one;
    return nullptr;
  }

  void want(log_index from, log_index to) {
    const auto same = [from](const job& one) { return one.from == from; };
    if ((reading_ && same(*reading_))
        || wanted_.size() >= limits::follower_reads_max
        || std::ranges::any_of(wanted_, same))
      return;
    wanted_.push_back({from, to, ++last_number_});
  }

  std::vector<piece> pieces_;
  std::deque<job> wanted_;
  std::optional<job> reading_;
  std::uint64_t last_number_ = 0;
};

} // namespace caucus
