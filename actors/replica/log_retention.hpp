// Decides how much of a shard's Raft log is kept.
#pragma once

#include "model/limits.hpp"
#include "model/limits/backups.hpp"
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

/// How large the Raft log may become. Tests use smaller values.
struct log_bounds {
  std::uint64_t trailing_entries = limits::log_trailing_entries;
  std::uint64_t trailing_entries_alone = limits::log_trailing_entries_alone;
  std::uint64_t trailing_bytes = limits::log_trailing_bytes;
  std::uint64_t every_entries = limits::snapshot_every_entries;
  std::uint64_t every_bytes = limits::snapshot_every_bytes;
  std::chrono::milliseconds keep_time = limits::log_keep_time;
  std::chrono::milliseconds keep_timeout = limits::log_keep_timeout;
  std::uint64_t backup_entries = limits::backup_log_entries;
  std::uint64_t backup_bytes = limits::backup_log_bytes;
  std::uint64_t absence_entries = limits::log_absence_entries;
  std::uint64_t absence_bytes = limits::log_absence_bytes;
};

/// Decides when to take a snapshot, and how much of the Raft log to retain. The
/// log must let a follower catch up after minutes of downtime. More is retained
/// for a lagging follower while it makes progress, for at most `keep_time`,
/// for a member whose node is down, and for the next backup. Followers retain
/// entries for an absent member too, because they may lead when it returns.
///
/// A new replica must not replay a long log, because installing a snapshot is
/// several times cheaper. The first entry is therefore dropped once the log
/// outgrows one snapshot chunk, which makes Raft send a snapshot instead.
///
/// Entries loaded at startup do not count towards the byte limit, so the log
/// can temporarily reach twice that limit.
class log_retention {
public:
  explicit log_retention(log_bounds bounds = {}) : bounds_(bounds) {}

  /// Call this at startup. Release 1.0.0 kept the first entry of a long log.
  void loaded(const shard_log& log) {
    if (!log.entries.empty() && log.entries.front().index == log_index{1})
      replayable_bytes_ = log.payload_bytes;
  }

  void appended(const log_entry& entry) {
    bytes_ += entry.payload->size();
    if (marks_.empty() || bytes_ - marks_.back().bytes >= mark_bytes)
      marks_.push_back({entry.index.value(), bytes_});
    const auto keep = std::max({bounds_.trailing_bytes, bounds_.backup_bytes,
                                bounds_.absence_bytes})
                      + 2 * bounds_.every_bytes;
    while (marks_.size() > 2 && bytes_ - marks_[1].bytes > keep)
      marks_.pop_front();
  }

  void truncated(log_index from) {
    while (!marks_.empty() && marks_.back().index >= from.value())
      marks_.pop_back();
  }

  /// Call this when a snapshot has replaced the whole Raft log.
  void restarted() { marks_.clear(); }

  /// Records a follower's match index. Called about once per heartbeat.
  void follower(replica_id who, log_index match, mono_ms now) {
    if (match.value() == 0)
      return; // the follower's position is unknown
    auto& one = followers_[who];
    if (match > one.match) {
      one.match = match;
      one.grew_at = now;
    }
  }

  /// Records that a member's node is down. Call this at each tick while it is.
  /// The member is awaited for at most `wait_max` from the start of its
  /// absence.
  void absent(replica_id who, mono_ms now, mono_ms wait_max) {
    std::erase_if(absences_, [&](const auto& old) {
      const bool has_returned
        = now - old.second.noted_at > 2 * in_ms(limits::replica_tick_max);
      return has_returned
             && (old.first == who || now >= old.second.awaited_until);
    });
    auto& one = absences_.try_emplace(who, absence{now}).first->second;
    one.noted_at = now;
    // Only the leader sees a member catch up, so allow as long again for that.
    const auto grace = std::min(now - one.since + 1, in_ms(bounds_.keep_time));
    one.awaited_until = std::min(now + grace, one.since + wait_max);
    if (const auto known = followers_.find(who); known != followers_.end())
      known->second.behind_since.reset();
  }

  /// Whether a member that is absent or catching up may lack `entry`.
  [[nodiscard]] bool is_awaited(log_index entry, mono_ms now) const {
    return awaits_absent_member(now)
           || std::ranges::any_of(followers_, [&](const auto& one) {
                return one.second.match < entry
                       && is_advancing(one.second, now);
              });
  }

  /// Call this when leadership is lost.
  void forget_followers() { followers_.clear(); }

  /// Whether a snapshot at `applied` is due, if the last one is at `snapshot`.
  [[nodiscard]] bool due(log_index applied, log_index snapshot) const {
    return applied > snapshot
           && (applied.value() - snapshot.value() >= bounds_.every_entries
               || bytes_above(snapshot.value()) >= bounds_.every_bytes
               || ((snapshot == log_index{} || replayable_bytes_ > 0)
                   && is_too_long_to_replay(applied)));
  }

  /// Returns how many Raft log entries to retain, counting back from the
  /// snapshot index. `alone` means that the Raft group has no followers.
  /// `held` is the first entry that backups need, or 0.
  [[nodiscard]] std::uint64_t trailing(log_index snapshot, bool alone,
                                       mono_ms now, log_index held = {}) {
    const auto count
      = alone ? bounds_.trailing_entries_alone : bounds_.trailing_entries;
    const auto at = snapshot.value();
    const auto usual = first_within(at, count, bounds_.trailing_bytes);
    auto first = usual == 1 && is_too_long_to_replay(snapshot) ? 2 : usual;
    replayable_bytes_ = 0;
    if (held != log_index{}) {
      const auto limit
        = first_within(at, bounds_.backup_entries, bounds_.backup_bytes);
      first = std::min(first, std::max(held.value(), limit));
    }
    if (awaits_absent_member(now)) // a member without entry 1 is a new replica
      first = std::min(first, std::max<std::uint64_t>(
                                2, first_within(at, bounds_.absence_entries,
                                                bounds_.absence_bytes)));
    for (auto& [who, one] : followers_) {
      if (one.match.value() + 1 >= usual) {
        one.behind_since.reset();
        continue;
      }
      if (!one.behind_since)
        one.behind_since = now;
      if (now - *one.behind_since < bounds_.keep_time.count()
          && is_advancing(one, now))
        first = std::min(first, one.match.value() + 1);
    }
    return at + 1 - first;
  }

  /// Returns the entry that the latest backup should include. Otherwise a
  /// backup starts early, so that the log stays well within its limits.
  [[nodiscard]] log_index backup_target(log_index snapshot) const {
    const auto first = first_within(
      snapshot.value(), bounds_.backup_entries / 4, bounds_.backup_bytes / 4);
    return log_index{first - 1};
  }

private:
  /// A sample of the cumulative log size, up to and including `index`.
  struct mark {
    std::uint64_t index;
    std::uint64_t bytes;
  };
  struct progress {
    log_index match;
    mono_ms grew_at = 0;
    std::optional<mono_ms> behind_since;
  };
  struct absence {
    mono_ms since = 0;
    mono_ms noted_at = 0; // when it was last seen to be absent
    mono_ms awaited_until = 0;
  };

  /// The Raft log's size is sampled once per this many bytes, so a 64 MiB log
  /// has 512 samples.
  static constexpr std::uint64_t mark_bytes = 128 * 1024;

  [[nodiscard]] bool is_advancing(const progress& follower, mono_ms now) const {
    return now - follower.grew_at < bounds_.keep_timeout.count();
  }

  [[nodiscard]] bool awaits_absent_member(mono_ms now) const {
    return std::ranges::any_of(absences_, [now](const auto& one) {
      return now < one.second.awaited_until;
    });
  }

  [[nodiscard]] bool is_too_long_to_replay(log_index applied) const {
    return applied.value() > 1
           && replayable_bytes_ + bytes_ > limits::snapshot_chunk_bytes;
  }

  /// Estimates the Raft log's size after `index`, starting from the last size
  /// sample at or below it, or otherwise from the first sample.
  [[nodiscard]] std::uint64_t bytes_above(std::uint64_t index) const {
    if (marks_.empty())
      return 0;
    const auto after
      = std::ranges::upper_bound(marks_, index, {}, &mark::index);
    return bytes_ - (after == marks_.begin() ? after : std::prev(after))->bytes;
  }

  /// Returns the oldest Raft log index that can be retained within both limits,
  /// for a snapshot at the index `at`.
  [[nodiscard]] std::uint64_t first_within(std::uint64_t at,
                                           std::uint64_t count,
                                           std::uint64_t bytes) const {
    return std::min(
      at + 1, std::max(at > count ? at - count + 1 : 1, first_by_bytes(bytes)));
  }

  [[nodiscard]] std::uint64_t first_by_bytes(std::uint64_t limit) const {
    const auto fits = std::ranges::find_if(
      marks_, [&](const mark& m) { return bytes_ - m.bytes <= limit; });
    // Raft log entries before the first size sample were loaded at startup;
    // their size is unknown.
    return fits == marks_.begin() ? 0 : std::prev(fits)->index + 1;
  }

  log_bounds bounds_;
  std::deque<mark> marks_; // ascending by index
  std::uint64_t bytes_ = 0;
  /// The log's size at startup. 0 if the log was already truncated then, and
  /// after the next snapshot.
  std::uint64_t replayable_bytes_ = 0;
  std::map<replica_id, progress> followers_;
  std::map<replica_id, absence> absences_;
};

} // namespace caucus
