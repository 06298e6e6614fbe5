// Tracks the term of each Raft log entry. The workarounds in guards.hpp need
// the terms, and C-Raft does not expose its own copy. Any difference between
// the two copies is a bug.
#pragma once

#include "cluster/raft/invariant.hpp"
#include "model/ids.hpp"

#include <cstdint>
#include <deque>

namespace caucus::replication {

/// The terms of a log without its entries. It stores one record for each term,
/// so a long log costs only a few bytes. Aborts on corrupt state, because
/// Debian's build of C-Raft disables the library's own assertions.
class term_index {
public:
  /// Resets the index to an empty log after the given snapshot. Pass 0, 0 if
  /// there is no snapshot.
  void restart(log_index snapshot, log_term snapshot_term) {
    require((snapshot.value() == 0) == (snapshot_term.value() == 0),
            "a snapshot must have both an index and a term");
    runs_.clear();
    offset_ = last_ = snapshot_ = snapshot.value();
    snapshot_term_ = snapshot_term;
  }

  /// Sets the first index of the log. It may be at or below the snapshot, if
  /// older entries were kept. Call it only right after `restart`.
  void begin_at(log_index first) {
    require(runs_.empty() && first.value() > 0
              && first.value() <= snapshot_ + 1,
            "there is a gap between the snapshot and the Raft log");
    offset_ = last_ = first.value() - 1;
  }

  /// Appends one entry. Its term must not be lower than the last one's.
  void append(log_term term) {
    require(term.value() > 0, "a Raft log entry has no term");
    require(runs_.empty() || term >= runs_.back().term,
            "terms decrease within the Raft log");
    ++last_;
    if (runs_.empty() || term != runs_.back().term)
      runs_.push_back({last_, term});
  }

  /// Drops the entries from `from` on.
  void truncate(log_index from) {
    require(from.value() > offset_ && from.value() <= last_,
            "the truncation index is outside the Raft log");
    last_ = from.value() - 1;
    while (!runs_.empty() && runs_.back().first > last_)
      runs_.pop_back();
  }

  /// Records a snapshot at `index`, which must be in the log. Keeps `trailing`
  /// entries up to `index`. Returns the index of the first entry that is left.
  log_index compact(log_index index, std::uint64_t trailing) {
    auto term = term_at(index);
    require(term.value() > 0, "the snapshot index is outside the Raft log");
    snapshot_ = index.value();
    snapshot_term_ = term;
    if (snapshot_ > trailing && snapshot_ - trailing > offset_) {
      offset_ = snapshot_ - trailing;
      while (runs_.size() > 1 && runs_[1].first <= offset_ + 1)
        runs_.pop_front();
      if (offset_ == last_)
        runs_.clear();
    }
    return first();
  }

  /// Returns the term of a Raft log entry, or 0 if the entry is neither in the
  /// log nor the snapshot's last entry.
  [[nodiscard]] log_term term_at(log_index index) const noexcept {
    auto at = index.value();
    if (at > offset_ && at <= last_)
      for (auto i = runs_.rbegin(); i != runs_.rend(); ++i)
        if (i->first <= at)
          return i->term;
    return at != 0 && at == snapshot_ ? snapshot_term_ : log_term{};
  }

  [[nodiscard]] log_index first() const noexcept {
    return log_index{offset_ + 1};
  }
  [[nodiscard]] log_index last() const noexcept { return log_index{last_}; }
  [[nodiscard]] log_index snapshot() const noexcept {
    return log_index{snapshot_};
  }
  [[nodiscard]] log_term snapshot_term() const noexcept {
    return snapshot_term_;
  }

private:
  struct run {
    std::uint64_t first; // index of the first entry of this term
    log_term term;
  };

  std::deque<run> runs_;
  std::uint64_t offset_ = 0; // first index - 1
  std::uint64_t last_ = 0;
  std::uint64_t snapshot_ = 0;
  log_term snapshot_term_;
};

} // namespace caucus::replication
