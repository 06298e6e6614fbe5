// Decides which maintenance task runs next, in which shard, and when.
#pragma once

#include "model/ids.hpp"
#include "model/limits.hpp"
#include "model/limits/jobs.hpp"
#include "model/time.hpp"

#include <algorithm>
#include <array>
#include <optional>
#include <utility>
#include <vector>

namespace caucus {

/// The cost of one step of a maintenance task, charged to the node's rate limit
/// for background work.
struct step_cost {
  std::size_t rows = 0; // read or deleted
  std::size_t commands = 0;
};

/// Each maintenance task has at most one step in flight per shard that this
/// node leads. Busy tasks get equal shares of the node's rate limit for
/// background work, regardless of how many shards they work on (start-time fair
/// queuing).
class maintenance_schedule {
public:
  struct turn {
    std::size_t task = 0;
    shard_id shard{};
    bool is_first = false; // the first step since gaining leadership
  };

  explicit maintenance_schedule(std::size_t task_count) : tasks_(task_count) {}

  void set_leading(shard_id shard, bool is_leading) {
    is_leading_.at(shard.value()) = is_leading;
    for (auto& task : tasks_) {
      auto& slot = task.slots[shard.value()];
      slot = {.is_running = slot.is_running};
      update_first_due(task);
    }
  }

  /// Returns the maintenance step to run now, if any. Call `charge` for it, and
  /// later `finish`.
  [[nodiscard]] std::optional<turn> begin_turn(mono_ms now) {
    if (now < next_turn_at_us_ / 1000)
      return std::nullopt;
    std::optional<turn> next;
    for (std::size_t i = 0; i < tasks_.size(); ++i)
      if (const auto [due, shard] = tasks_[i].first_due;
          due <= now
          && (!next || tasks_[i].used_us < tasks_[next->task].used_us))
        next = turn{i, shard};
    if (!next)
      return std::nullopt;
    current_ = *next;
    slot_of(current_).is_running = true;
    update_first_due(tasks_[current_.task]);
    current_.is_first = std::exchange(slot_of(current_).is_first, false);
    return current_;
  }

  /// Charges `cost` to the most recently started maintenance step. No further
  /// step starts until the rate limit for background work has refilled by that
  /// amount.
  void charge(step_cost cost, mono_ms now) {
    const auto time_us = static_cast<std::int64_t>(
      cost.rows * 1'000'000 / limits::maintenance_rows_per_second
      + cost.commands * 1'000'000 / limits::maintenance_commands_per_second);
    next_turn_at_us_ = std::max(next_turn_at_us_, now * 1000) + time_us;
    auto& used_us = tasks_[current_.task].used_us;
    used_floor_us_ = std::max(used_floor_us_, used_us);
    used_us = used_floor_us_ + time_us;
    slot_of(current_).rows += cost.rows;
  }

  /// Completes a step and schedules the next after `pause`. A pause of at least
  /// limits::job_poll means that the task is idle. nullopt means that the step
  /// failed, and is retried after limits::job_poll.
  void finish(turn step, std::optional<std::chrono::milliseconds> pause,
              mono_ms now) {
    auto& slot = slot_of(step);
    slot.is_running = false;
    slot.due = now + in_ms(pause.value_or(limits::job_poll));
    if (pause && *pause >= limits::job_poll) {
      slot.rows = 0;
      slot.due -= slot.due % in_ms(limits::job_poll_rounding);
    }
    update_first_due(tasks_[step.task]);
  }

  /// Returns when the next step is due, or INT64_MAX if none is scheduled.
  [[nodiscard]] mono_ms next_turn_at() const {
    mono_ms due = INT64_MAX;
    for (const auto& task : tasks_)
      due = std::min(due, task.first_due.first);
    return std::max(due, next_turn_at_us_ / 1000);
  }

  /// Returns the rows that the task has processed in this shard since it was
  /// last idle.
  [[nodiscard]] std::uint64_t progress(std::size_t task, shard_id shard) const {
    return tasks_[task].slots[shard.value()].rows;
  }

  [[nodiscard]] bool leads(shard_id shard) const {
    return is_leading_[shard.value()];
  }

private:
  struct shard_slot {
    mono_ms due = 0;
    std::uint64_t rows = 0;
    bool is_first = true;
    bool is_running = false;
  };
  struct task_slots {
    std::array<shard_slot, limits::shard_count> slots{};
    std::int64_t used_us = 0; // budget consumed, as virtual time
    std::pair<mono_ms, shard_id> first_due{INT64_MAX, {}};
  };

  shard_slot& slot_of(turn step) {
    return tasks_[step.task].slots[step.shard.value()];
  }

  /// Call this after each change to the task's slots.
  void update_first_due(task_slots& task) const {
    task.first_due = {INT64_MAX, {}};
    for (std::uint16_t i = 0; i < limits::shard_count; ++i)
      if (const auto& slot = task.slots[i];
          slot.due < task.first_due.first && !slot.is_running && is_leading_[i])
        task.first_due = {slot.due, shard_id{i}};
  }

  std::vector<task_slots> tasks_;
  std::array<bool, limits::shard_count> is_leading_{};
  turn current_;
  // The time at which the time budget will have recovered from all steps run so
  // far.
  std::int64_t next_turn_at_us_ = 0;
  std::int64_t used_floor_us_ = 0; // stops idle tasks from accruing credit
};

} // namespace caucus
