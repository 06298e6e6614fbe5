// Tracks a replica's applied index and the progress of its snapshots.
#pragma once

#include "cluster/raft/invariant.hpp"
#include "model/limits/overload.hpp"
#include "model/log/log.hpp"

#include <cstdint>
#include <deque>
#include <utility>

namespace caucus {

/// Each Raft log entry is first committed, then sent to the applier (the state
/// machine's thread), then applied.
///
/// Taking a snapshot writes only metadata to the log, because the tables
/// already hold the state. A snapshot from the leader is downloaded before Raft
/// is notified of it. It replaces the tables once the applier is idle.
class table_progress {
public:
  /// A Raft log entry that is being applied to the state machine.
  struct flight {
    log_index index;
    log_term term;
    shared_bytes configuration; // only for a membership change
    std::size_t bytes = 0;
  };

  table_progress() = default;
  explicit table_progress(const shard_log& found)
    : commit_(found.applied), sent_(found.applied), applied_(found.applied) {
    if (found.snapshot)
      snapshot_ = found.snapshot->index;
  }

  [[nodiscard]] log_index commit() const noexcept { return commit_; }
  [[nodiscard]] log_index sent() const noexcept { return sent_; }
  [[nodiscard]] log_index applied() const noexcept { return applied_; }
  [[nodiscard]] log_term applied_term() const noexcept { return applied_term_; }
  /// The last snapshot that was taken or installed.
  [[nodiscard]] log_index snapshot() const noexcept { return snapshot_; }

  // -- applying committed log entries ----------------------------------------

  /// Advances the commit index. Returns false if it did not increase.
  bool committed(log_index index) noexcept {
    if (index <= commit_)
      return false;
    commit_ = index;
    return true;
  }

  /// Whether a committed Raft log entry can be sent to the state machine now.
  [[nodiscard]] bool entry_due() const noexcept {
    return sent_ < commit_ && !replaced()
           && flight_bytes_ < limits::applier_bytes_max;
  }

  void send(const log_entry& entry) {
    replication::require(entry.index.value() == sent_.value() + 1,
                         "Raft log entries must be applied without a gap");
    sent_ = entry.index;
    const bool change = entry.kind == entry_kind::change;
    flights_.push_back({entry.index, entry.term,
                        change ? entry.payload : nullptr,
                        sizeof entry + entry.payload->size()});
    flight_bytes_ += flights_.back().bytes;
  }

  /// Records that the Raft log entry at `index` has been applied.
  flight finish(log_index index) {
    replication::require(!flights_.empty() && flights_.front().index == index,
                         "state machine results must arrive in log order");
    auto done = std::move(flights_.front());
    flights_.pop_front();
    flight_bytes_ -= done.bytes;
    applied_ = done.index;
    applied_term_ = done.term;
    return done;
  }

  /// Whether the state machine has applied all Raft log entries sent to it.
  [[nodiscard]] bool idle() const noexcept { return flights_.empty(); }

  // -- taking a local snapshot ------------------------------------------------

  /// False while another snapshot is being taken or installed.
  [[nodiscard]] bool may_take() const noexcept {
    return !taking_ && !replaced();
  }
  void take() noexcept { taking_ = true; }

  /// Records that the snapshot is durable. Returns false if it is superseded.
  [[nodiscard]] bool taken(log_index index) noexcept {
    taking_ = false;
    if (replaced() || index <= snapshot_)
      return false;
    snapshot_ = index;
    return true;
  }

  // -- installing a snapshot from the leader ---------------------------------

  /// Starts a download. Returns false if another snapshot is being downloaded
  /// or installed.
  [[nodiscard]] bool fetch() noexcept {
    if (fetching() || replaced())
      return false;
    stage_ = stage::fetching; // supersedes any snapshot fetched earlier
    return true;
  }
  void fetched(snapshot_meta meta) {
    stage_ = stage::fetched;
    next_ = std::move(meta);
  }
  void fetch_failed() noexcept { stage_ = stage::none; }

  [[nodiscard]] bool fetching() const noexcept {
    return stage_ == stage::fetching;
  }
  [[nodiscard]] bool has_fetched(const snapshot_meta& meta) const {
    return stage_ == stage::fetched && next_ == meta;
  }

  /// Records that Raft has accepted the leader's snapshot. No more log entries
  /// are applied until it is installed.
  void accept(snapshot_meta meta) {
    stage_ = stage::accepted;
    next_ = std::move(meta);
  }
  /// Whether a snapshot from the leader is about to replace the shard's tables,
  /// or is replacing them now.
  [[nodiscard]] bool replaced() const noexcept {
    return stage_ >= stage::accepted;
  }

  /// Returns the accepted snapshot, exactly once, when it can be installed.
  /// Returns null if there is none, or while Raft log entries are still being
  /// applied.
  [[nodiscard]] const snapshot_meta* install() noexcept {
    if (stage_ != stage::accepted || !idle())
      return nullptr;
    stage_ = stage::installing;
    return &next_;
  }

  /// Records that the snapshot has replaced the tables and the log on disk.
  snapshot_meta installed() {
    stage_ = stage::none;
    snapshot_ = applied_ = sent_ = commit_ = next_.index;
    applied_term_ = next_.term;
    return std::exchange(next_, {});
  }

private:
  enum class stage : std::uint8_t {
    none,
    fetching,
    fetched,
    accepted,
    installing
  };

  log_index commit_;
  log_index sent_;
  log_index applied_;
  log_term applied_term_;
  log_index snapshot_;
  std::deque<flight> flights_;
  std::size_t flight_bytes_ = 0;
  bool taking_ = false;
  stage stage_ = stage::none;
  snapshot_meta next_; // valid from `stage::fetched` onwards
};

} // namespace caucus
