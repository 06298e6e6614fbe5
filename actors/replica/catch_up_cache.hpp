// Log entries that have left memory, read from disk for followers that lack
// them.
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

/// Pieces of the log that were read from disk. Nobody waits for a read: `range`
/// notes what is missing, the owner reads it, and Raft finds it when it asks
/// again. When a follower is halfway through a piece, the next one is
/// requested, so that it waits only once. Keeps at most
/// `limits::follower_reads_max` pieces. Plain class.
class catch_up_cache {
public:
  /// One read from disk.
  struct job {
    log_index from;
    log_index to; // inclusive
    std::uint64_t number = 0;
  };

  /// The cached entries from `from` up to `to`. If `from` is not cached,
  /// answers nothing and requests a read. `disk_end` is the last entry that can
  /// be found only on disk.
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

  /// The next read to carry out. Empty while a read is under way: each one must
  /// end with `came`.
  [[nodiscard]] std::optional<job> next_read() {
    if (reading_ || wanted_.empty())
      return std::nullopt;
    reading_ = wanted_.front();
    wanted_.pop_front();
    return reading_;
  }

  /// Takes what a read returned. Ignores it if it is empty (the read failed) or
  /// begins at another index (the entries were deleted in the meantime).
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

  /// Drops pieces that no follower has used for a while. Cheap to call often.
  void drop_idle(mono_ms now) {
    std::erase_if(pieces_, [now](const piece& one) {
      return one.used + in_ms(limits::follower_reads_idle) <= now;
    });
  }

  /// Forgets all entries, and the result of a read that is under way: its
  /// number is never used again.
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
