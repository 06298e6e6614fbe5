// Decides how much of a shard's log is kept.
#pragma once

#include "model/limits.hpp"
#include "model/log/log.hpp"
#include "model/time.hpp"

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <deque>
#include <iterator>
#include <map>
#include <optional>

namespace caucus {

/// How large the log may become. Tests use smaller values.
struct log_bounds {
  std::uint64_t trailing_entries = limits::log_trailing_entries;
  std::uint64_t trailing_entries_alone = limits::log_trailing_entries_alone;
  std::uint64_t trailing_bytes = limits::log_trailing_bytes;
  std::uint64_t every_entries = limits::snapshot_every_entries;
  std::uint64_t every_bytes = limits::snapshot_every_bytes;
  std::chrono::milliseconds keep_time = limits::log_keep_time;
  std::chrono::milliseconds keep_patience = limits::log_keep_patience;
};

/// Decides when a snapshot is due, and how much of the log is kept after it. A
/// follower that was away for minutes must find all that it lacks. For one that
/// is catching up more is kept, while its log grows, for at most `keep_time`.
///
/// The size of entries found at a start is unknown and counts as 0. So the log
/// may take up to twice its bytes for a while.
class log_retention {
public:
  explicit log_retention(log_bounds bounds = {}) : bounds_(bounds) {}

  void appended(const log_entry& entry) {
    bytes_ += entry.payload->size();
    if (marks_.empty() || bytes_ - marks_.back().bytes >= mark_bytes)
      marks_.push_back({entry.index.value(), bytes_});
    const auto keep = bounds_.trailing_bytes + 2 * bounds_.every_bytes;
    while (marks_.size() > 2 && bytes_ - marks_[1].bytes > keep)
      marks_.pop_front();
  }

  void truncated(log_index from) {
    while (!marks_.empty() && marks_.back().index >= from.value())
      marks_.pop_back();
  }

  /// A snapshot has replaced the whole log.
  void restarted() { marks_.clear(); }

  /// Notes how far a follower is. Leaders call it about once per heartbeat.
  void follower(replica_id who, log_index match, mono_ms now) {
    if (match.value() == 0)
      return; // the follower's position is unknown
    auto& one = followers_[who];
    if (match > one.match) {
      one.match = match;
      one.grew_at = now;
    }
  }

  /// Leadership is lost: forgets what is known about followers.
  void forget_followers() { followers_.clear(); }

  /// Whether a snapshot at `applied` is due, if the last one is at `snapshot`.
  [[nodiscard]] bool due(log_index applied, log_index snapshot) const {
    return applied > snapshot
           && (applied.value() - snapshot.value() >= bounds_.every_entries
               || bytes_above(snapshot.value()) >= bounds_.every_bytes);
  }

  /// How many entries to keep, counted back from the snapshot's own entry.
  /// `alone`: the group has no followers that may need some.
  [[nodiscard]] std::uint64_t trailing(log_index snapshot, bool alone,
                                       mono_ms now) {
    const auto count
      = alone ? bounds_.trailing_entries_alone : bounds_.trailing_entries;
    const auto at = snapshot.value();
    const auto usual = std::min(
      at + 1, std::max(at > count ? at - count + 1 : 1, first_by_bytes()));
    auto first = usual;
    for (auto& [who, one] : followers_) {
      if (one.match.value() + 1 >= usual) {
        one.behind_since.reset();
        continue;
      }
      if (!one.behind_since)
        one.behind_since = now;
      if (now - *one.behind_since < bounds_.keep_time.count()
          && now - one.grew_at < bounds_.keep_patience.count())
        first = std::min(first, one.match.value() + 1);
    }
    return at + 1 - first;
  }

private:
  /// How many bytes the entries up to and including this one have.
  struct mark {
    std::uint64_t index;
    std::uint64_t bytes;
  };
  struct progress {
    log_index match;
    mono_ms grew_at = 0;
    std::optional<mono_ms> behind_since;
  };

  /// Bytes between two marks: 64 MiB of log have 512 marks.
  static constexpr std::uint64_t mark_bytes = 128 * 1024;

  /// Counts from the last mark at or below `index`, or else from the first one.
  [[nodiscard]] std::uint64_t bytes_above(std::uint64_t index) const {
    if (marks_.empty())
      return 0;
    const auto after
      = std::ranges::upper_bound(marks_, index, {}, &mark::index);
    return bytes_ - (after == marks_.begin() ? after : std::prev(after))->bytes;
  }

  /// The first entry that the limit in bytes allows to keep.
  [[nodiscard]] std::uint64_t first_by_bytes() const {
    const auto fits = std::ranges::find_if(marks_, [this](const mark& m) {
      return bytes_ - m.bytes <= bounds_.trailing_bytes;
    });
    // Before the first mark are entries found at the start, of unknown size.
    return fits == marks_.begin() ? 0 : std::prev(fits)->index + 1;
  }

  log_bounds bounds_;
  std::deque<mark> marks_; // in rising order
  std::uint64_t bytes_ = 0;
  std::map<replica_id, progress> followers_;
};

} // namespace caucus
