// One kind of background work that a shard's leader does.
#pragma once

#include "actors/maintenance/maintenance.hpp"
#include "actors/maintenance/retention/retention_clock.hpp"
#include "actors/maintenance/schedule.hpp"
#include "actors/runtime/actor_clock.hpp"
#include "actors/services/requests.hpp"

namespace caucus {

/// What the maintenance actor shares with its tasks.
struct task_context : maintenance_deps {
  caf::scheduled_actor* self;
  maintenance_schedule schedule;
  retention_clock clock{};
  /// By shard: why the file store has refused the last step's deletes.
  std::array<std::string, limits::shard_count> file_problems{};

  /// The time by which things expire.
  unix_ms trusted_now() { return clock.read(services->now(), mono_now(self)); }
};

/// A task stores no position of its own. Another node may take over at any
/// moment, so each command must be safe to repeat.
class shard_task : public actor_scoped {
public:
  using pause = std::chrono::milliseconds;

  explicit shard_task(task_context& context) : context_(context) {}
  virtual ~shard_task() = default;

  /// Does a bounded part of the work, and returns the time until the next step
  /// (see `maintenance_schedule::finish`). It may block only to read tables.
  /// Steps in one shard never overlap, so a step owns the task's state for it.
  virtual task<pause> step(shard_id shard) = 0;

  /// Comes between two steps if another node may have led in the meantime.
  virtual void restart(shard_id) {}

protected:
  /// A step calls this before its first wait, unless it has found no work.
  void charge(step_cost cost) {
    context_.schedule.charge(cost, mono_now(self_));
  }

  /// These two go to this node only. So the next step sees their results, and
  /// a former leader gets an error.
  task<apply_result> commit_here(shard_id shard, const command& change) {
    return require_applied(ask(self_,
                               services_.actors.replicas.at(shard.value()),
                               make_proposal(shard, change)));
  }
  task<> call_here(conv_call call) {
    AWAIT(ask(self_, services_.actors.shards.at(shard_of(call.conv).value()),
              call));
  }

  task_context& context_;
  caf::scheduled_actor* self_ = context_.self;
  node_services& services_ = *context_.services;
  storage::state_store& store_ = *context_.state;
};

std::unique_ptr<shard_task> make_job_runner(task_context& context);
std::unique_ptr<shard_task> make_stream_closer(task_context& context);
std::unique_ptr<shard_task> make_sweeper(task_context& context);
std::unique_ptr<shard_task> make_message_retention(task_context& context);
std::unique_ptr<shard_task> make_fixed_retention(task_context& context);
std::unique_ptr<shard_task> make_collector(task_context& context);
std::unique_ptr<shard_task> make_secret_hider(task_context& context);
std::unique_ptr<shard_task> make_login_expiry(task_context& context);

} // namespace caucus
