// Batches a shard's commands into Raft log entries.
#pragma once

#include "cluster/raft/invariant.hpp"
#include "model/limits.hpp"
#include "model/log/command.hpp"
#include "model/log/log.hpp"

#include <algorithm>
#include <cstddef>
#include <deque>
#include <iterator>
#include <optional>
#include <string>
#include <utility>
#include <vector>

namespace caucus {

/// Batches commands into Raft log entries, and tracks their response promises.
/// A command is submitted immediately if no entry is in flight. Otherwise it
/// joins the next batch, which is submitted early only if it is full. Each
/// entry costs messages and writes on all replicas: allowing a second entry in
/// flight made sending a message 10% more expensive, and no faster. Not thread
/// safe.
template <class Promise>
class proposal_batch {
public:
  using promises = std::vector<Promise>;

  /// Whether further commands must be rejected.
  [[nodiscard]] bool full() const noexcept {
    return size_ >= limits::shard_pending_max;
  }

  /// Queues one encoded command. Requires `!full()`.
  void add(shared_bytes command, Promise promise) {
    add_deferred(std::move(command), std::move(promise));
    release();
  }

  /// Like `add`, but the command waits for `release`, for the next `add` or
  /// read barrier, or until the batch is full.
  void add_deferred(shared_bytes command, Promise promise) {
    replication::require(!full(),
                         "a command must not be added to a full batch");
    waiting_bytes_ += command->size();
    waiting_.push_back({std::move(command), std::move(promise)});
    ++size_;
  }

  /// Stops deferring the commands that are queued now.
  void release() noexcept { due_ = waiting_.size(); }

  /// Queues a read barrier. It completes with the next Raft log entry, which
  /// may be empty. Its position in that batch is reported as `no_command`.
  /// Requires `!full()`.
  void add_barrier(Promise promise) {
    replication::require(!full(),
                         "a barrier must not be added to a full batch");
    barriers_.push_back(std::move(promise));
    ++size_;
  }
  static constexpr auto no_command = static_cast<std::size_t>(-1);

  /// Returns the payload of the next Raft log entry, if one can be sent now.
  /// Call `submitted` or `rejected` afterwards. `version` is the cluster
  /// version.
  [[nodiscard]] std::optional<shared_bytes> take(version_number version) {
    replication::require(taken_.empty(),
                         "only one Raft log entry may be submitted at a time");
    if (!may_leave())
      return std::nullopt;
    std::vector<std::string> commands;
    std::size_t bytes = 0;
    while (!waiting_.empty() && commands.size() < limits::batch_commands_max) {
      auto& [command, promise] = waiting_.front();
      bytes += command->size();
      if (!commands.empty() && bytes > limits::batch_bytes_max)
        break;
      waiting_bytes_ -= command->size();
      commands.push_back(*command);
      taken_.push_back(std::move(promise));
      waiting_.pop_front();
    }
    taken_commands_ = taken_.size();
    due_ -= std::min(due_, taken_commands_);
    std::ranges::move(barriers_, std::back_inserter(taken_));
    barriers_.clear();
    return std::make_shared<const std::string>(encode_batch(commands, version));
  }

  /// Records that Raft appended the payload from `take` to its log at `index`.
  void submitted(log_index index) {
    flights_.push_back({index, std::exchange(taken_, {}), taken_commands_});
  }

  /// Call when Raft has rejected the payload from `take`. Returns the promises
  /// to fail.
  [[nodiscard]] promises rejected() {
    size_ -= taken_.size();
    return std::exchange(taken_, {});
  }

  /// Call when Raft log entry `index` is applied. Calls `respond(promise,
  /// position in the batch)` for each of its commands and read barriers.
  /// Ignores entries that were not submitted through this object.
  template <class Respond>
  void applied(log_index index, Respond respond) {
    if (flights_.empty() || flights_.front().index != index)
      return;
    auto whom = std::move(flights_.front().whom);
    const auto commands = flights_.front().commands;
    flights_.pop_front();
    size_ -= whom.size();
    for (std::size_t i = 0; i < whom.size(); ++i)
      respond(whom[i], i < commands ? i : no_command);
  }

  struct leftovers {
    promises submitted; // already in the Raft log, so they may still commit
    promises waiting;   // never submitted, so without effect
  };

  /// Resets the state after leadership is lost. Returns the promises to fail.
  [[nodiscard]] leftovers abandon() {
    replication::require(
      taken_.empty(),
      "a batch must not be abandoned while it is being submitted");
    leftovers out{.submitted = {}, .waiting = std::move(barriers_)};
    for (auto& flight : flights_)
      std::ranges::move(flight.whom, std::back_inserter(out.submitted));
    for (auto& [command, promise] : waiting_)
      out.waiting.push_back(std::move(promise));
    *this = proposal_batch{};
    return out;
  }

  /// Number of commands and read barriers that await a response.
  [[nodiscard]] std::size_t size() const noexcept { return size_; }

private:
  struct waiting {
    shared_bytes command;
    Promise promise;
  };
  struct flight {
    log_index index;
    promises whom; // commands first, then barriers
    std::size_t commands = 0;
  };

  /// Raft's limit on uncommitted entries, less one slot for the no-op entry
  /// that starts a new term.
  static constexpr std::size_t flights_max = limits::raft_uncommitted_max - 1;

  [[nodiscard]] bool may_leave() const noexcept {
    if (flights_.empty() && (due_ > 0 || !barriers_.empty()))
      return true;
    return flights_.size() < flights_max
           && (waiting_.size() >= limits::batch_commands_max
               || waiting_bytes_ >= limits::batch_bytes_max);
  }

  std::deque<waiting> waiting_;
  std::size_t waiting_bytes_ = 0;
  std::size_t due_ = 0; // the commands in `waiting_` after these are deferred
  promises barriers_;
  promises taken_; // commands first, then barriers
  std::size_t taken_commands_ = 0;
  std::deque<flight> flights_; // ascending by index
  std::size_t size_ = 0;
};

} // namespace caucus
