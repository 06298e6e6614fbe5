// Puts commands of a shard into shared log entries.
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

/// Collects commands into log entries, and remembers who waits for which
/// answer. A command is sent at once if all earlier entries are applied.
/// Otherwise commands wait and share the next entry, which is sent early if it
/// is full. Each entry costs all replicas messages and writes, so a second one
/// in flight made a send a tenth more expensive, and no faster.
/// `Promise` is the type that the owner answers with. Not thread safe.
template <class Promise>
class proposal_batch {
public:
  using promises = std::vector<Promise>;

  /// Whether another command must be refused.
  [[nodiscard]] bool full() const noexcept {
    return size_ >= limits::shard_pending_max;
  }

  /// Call this only if not `full`. `command` has the bytes of one command.
  void add(shared_bytes command, Promise promise) {
    replication::require(!full(), "no command is added to a full batch");
    waiting_bytes_ += command->size();
    waiting_.push_back({std::move(command), std::move(promise)});
    ++size_;
  }

  /// Call this only if not `full`. The barrier waits for the next entry, which
  /// may have no commands. It is answered with the position `no_command`.
  void add_barrier(Promise promise) {
    replication::require(!full(), "no barrier is added to a full batch");
    barriers_.push_back(std::move(promise));
    ++size_;
  }
  static constexpr auto no_command = static_cast<std::size_t>(-1);

  /// The payload of the next entry, if one can be sent now. Call `submitted` or
  /// `refused` afterwards. `version`: the cluster version.
  [[nodiscard]] std::optional<shared_bytes> take(version_number version) {
    replication::require(taken_.empty(), "one entry is submitted at a time");
    if ((waiting_.empty() && barriers_.empty()) || !may_leave())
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
    std::ranges::move(barriers_, std::back_inserter(taken_));
    barriers_.clear();
    return std::make_shared<const std::string>(encode_batch(commands, version));
  }

  /// The payload from `take` is now entry `index` of the log.
  void submitted(log_index index) {
    flights_.push_back({index, std::exchange(taken_, {}), taken_commands_});
  }

  /// The payload from `take` did not get into the log. Returns who to refuse.
  [[nodiscard]] promises refused() {
    size_ -= taken_.size();
    return std::exchange(taken_, {});
  }

  /// Entry `index` is applied: calls `answer(promise, position in the batch)`
  /// for each of its commands and barriers. Nothing if the entry is not ours.
  template <class Answer>
  void applied(log_index index, Answer answer) {
    if (flights_.empty() || flights_.front().index != index)
      return;
    auto whom = std::move(flights_.front().whom);
    const auto commands = flights_.front().commands;
    flights_.pop_front();
    size_ -= whom.size();
    for (std::size_t i = 0; i < whom.size(); ++i)
      answer(whom[i], i < commands ? i : no_command);
  }

  struct leftovers {
    promises submitted; // in the log: the outcome is unknown
    promises waiting;   // nothing was done
  };

  /// Leadership is lost: forgets everything. Returns who must be told.
  [[nodiscard]] leftovers abandon() {
    replication::require(taken_.empty(), "no log entry is being submitted");
    leftovers out{.submitted = {}, .waiting = std::move(barriers_)};
    for (auto& flight : flights_)
      std::ranges::move(flight.whom, std::back_inserter(out.submitted));
    for (auto& [command, promise] : waiting_)
      out.waiting.push_back(std::move(promise));
    *this = proposal_batch{};
    return out;
  }

  /// Commands and barriers that have no answer yet.
  [[nodiscard]] std::size_t size() const noexcept { return size_; }

private:
  struct waiting {
    shared_bytes command;
    Promise promise;
  };
  struct flight {
    log_index index;
    promises whom; // of commands, then of barriers
    std::size_t commands = 0;
  };

  /// The Raft server refuses more. One position stays free for a term's
  /// barrier.
  static constexpr std::size_t flights_max = limits::raft_uncommitted_max - 1;

  [[nodiscard]] bool may_leave() const noexcept {
    if (flights_.empty())
      return true;
    return flights_.size() < flights_max
           && (waiting_.size() >= limits::batch_commands_max
               || waiting_bytes_ >= limits::batch_bytes_max);
  }

  std::deque<waiting> waiting_;
  std::size_t waiting_bytes_ = 0;
  promises barriers_;
  promises taken_; // of commands, then of barriers
  std::size_t taken_commands_ = 0;
  std::deque<flight> flights_; // rising index
  std::size_t size_ = 0;
};

} // namespace caucus
