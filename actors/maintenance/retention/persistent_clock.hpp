// Persists the `retention_clock` across node restarts.
#pragma once

#include "actors/maintenance/shard_task.hpp"
#include "cluster/health/checks.hpp"
#include "model/limits.hpp"
#include "storage/rocks/database.hpp"

#include <sstream>

namespace caucus {

/// Owned by the maintenance actor.
class persistent_clock {
public:
  explicit persistent_clock(task_context& context)
    : context_(context), has_past_(context.trusts_clock) {
    const auto steady = mono_now(context_.self);
    store_at_ = steady + in_ms(limits::clock_store_interval);
    std::istringstream text{context_.facts->get(fact).value_or("")};
    retention_clock::state stored;
    if (!has_past_ && text >> stored.now >> stored.jump >> stored.waited) {
      context_.clock.resume(stored, steady);
      has_past_ = true;
    }
  }

  /// Watches for jumps of the system clock. Also runs on Raft followers, which
  /// must detect a clock jump before becoming leader.
  void tick(mono_ms steady) {
    if (!has_past_)
      follow_shards(steady);
    const auto behind = context_.services->now() - context_.trusted_now();
    if (has_past_)
      context_.services->status.retention_now = context_.trusted_now();
    const bool has_jumped
      = has_past_ && behind > in_ms(limits::clock_jump_wait);
    if (const auto problem = find_problem(has_jumped))
      context_.services->status.problems.set("clock", *problem);
    else
      context_.services->status.problems.clear("clock");
    if (has_jumped && steady >= warn_at_) {
      warn_at_ = steady + in_ms(limits::clock_warning_interval);
      context_.services->events.add(
        log_level::warning, "clock_jumped", {},
        "the system clock is " + std::to_string(behind / 3'600'000)
          + " h ahead of the last time that this node recorded. If the clock "
            "is wrong, correct it now: within a day of uptime, retention will "
            "delete data based on the new time");
    }
    if (steady >= store_at_) {
      store_at_ = steady + in_ms(limits::clock_store_interval);
      has_past_ = true;
      store();
    }
  }

private:
  static constexpr std::string_view fact = "retention_clock";

  [[nodiscard]] std::optional<node_problem>
  find_problem(bool has_jumped) const {
    const auto& services = *context_.services;
    if (const auto correction = services.status.clocks.correction())
      return make_problem(
        "clock_skew", {{"direction", correction < 0 ? "ahead of" : "behind"}});
    if (!has_jumped)
      return std::nullopt;
    // Long downtime also looks like a jump, so it causes a warning only if a
    // server-wide retention period is set.
    if (services.settings.get().keep_messages.count() > 0)
      return make_problem("clock_jumped");
    return make_problem("clock_jumped_or_down");
  }

  /// Initialises the retention clock from the newest timestamp in the shards'
  /// data when no time is stored: on a new node, after a restore, or with rc.1
  /// data. Repeats as replicas arrive, until this node leads a shard. After
  /// that, the newest timestamps come from this node's own clock, so they are
  /// useless for checking that clock.
  void follow_shards(mono_ms steady) {
    unix_ms newest = 0;
    for (std::uint16_t i = 0; i < limits::shard_count; ++i) {
      newest = std::max(newest, context_.state->last_entry_ms(shard_id{i}));
      has_past_ = has_past_ || context_.schedule.leads(shard_id{i});
    }
    const bool is_first = newest_entry_ == 0;
    if (newest > newest_entry_ && (is_first || !has_past_)) {
      newest_entry_ = newest;
      context_.clock.resume({newest}, steady);
    }
    if (newest_entry_ > 0 && (is_first || has_past_))
      store();
  }

  /// Write errors are ignored: an older stored time only delays the deletion of
  /// expired data.
  void store() {
    const auto& state = context_.clock.current();
    if (context_.services->status.space_level != disk_space_level::exhausted)
      (void)context_.facts->put(fact, std::to_string(state.now) + ' '
                                        + std::to_string(state.jump) + ' '
                                        + std::to_string(state.waited));
  }

  task_context& context_;
  bool has_past_; // whether the clock has a reference time
  unix_ms newest_entry_ = 0;
  mono_ms store_at_ = 0;
  mono_ms warn_at_ = 0;
};

} // namespace caucus
