// The maintenance task that removes deleted accounts' data from a shard.
#include "actors/maintenance/removal/shard_sweep.hpp"
#include "actors/maintenance/shard_task.hpp"
#include "model/limits/removals.hpp"

namespace caucus {

namespace {

/// Executes the commands that `shard_sweep` computes.
class sweeper : public shard_task {
public:
  using shard_task::shard_task;

  void restart(shard_id shard) override { shards_[shard.value()] = {}; }

  task<pause> step(shard_id shard) override {
    auto& sweep = shards_[shard.value()].sweep;
    if (!sweep || sweep->has_ended()) {
      // The scan reads every account, so it would meet the damage again.
      if (shards_[shard.value()].scan.has_ended || services_.status.is_corrupt
          || services_.settings.cluster_version() < version_1_3)
        co_return begin_sweep(shard);
      AWAIT(repeat_earlier_erasures(shard));
      co_return pause{0};
    }
    const auto before = *sweep;
    const auto work
      = sweep->take_step(services_.now(), services_.status.space_level
                                            != disk_space_level::enough);
    charge({work.rows, work.size()});
    std::vector<task<>> parts;
    for (const auto& call : work.calls)
      parts.push_back(call_here(call));
    for (const auto& [target, change] : work.commits)
      parts.push_back(commit(target, change, target == shard));
    for (const auto& user : work.candidates)
      parts.push_back(read_candidate(shard, user));
    const auto result = AWAIT_RESULT(when_all_ended(std::move(parts)));
    if (result)
      co_return pause{0};
    sweep = before;
    services_.events.add(log_level::info, "removal_delayed",
                         {"shard", shard.value()},
                         "retrying an account deletion step: "
                           + std::string{to_string(code_of(result))});
    co_return result.error();
  }

private:
  struct shard_progress {
    std::optional<shard_sweep> sweep{};
    log_index checked{}; // no deletion was pending at this log index
    erasure_scan scan{};
  };

  task<> repeat_earlier_erasures(shard_id shard) {
    auto scan = shards_[shard.value()].scan;
    const auto work
      = find_unmarked_erasures(store_, shard, scan, services_.now());
    charge({work.rows, work.size()});
    std::vector<task<>> parts;
    for (const auto& [target, change] : work.commits)
      parts.push_back(commit(target, change, true));
    AWAIT(when_all_ended(std::move(parts)));
    shards_[shard.value()].scan = scan;
  }

  pause begin_sweep(shard_id shard) {
    auto& [sweep, checked, scan] = shards_[shard.value()];
    const auto applied = store_.applied(shard);
    if (applied == checked)
      return limits::job_poll;
    sweep.emplace(store_, shard, sweep ? sweep->last_swept_user() : user_id{});
    if (!sweep->has_ended())
      return limits::removal_grace;
    checked = applied;
    return limits::job_poll;
  }

  task<> commit(shard_id target, command change, bool is_here) {
    AWAIT(is_here
            ? commit_here(target, change)
            : commit_command(self_, services_.actors.router, target, change));
  }

  task<> read_candidate(shard_id shard, user_id user) {
    const auto reply
      = AWAIT_RESULT(ask(self_, services_.actors.router,
                         user_call{user, {}, frame::user_info{user}}));
    if (!reply && code_of(reply) != errc::user_not_found)
      AWAIT(failed_task(reply.error()));
    shards_[shard.value()].sweep->note_candidate(
      user, reply && !get<frame::user_reply>(*reply).row.disabled);
  }

  std::array<shard_progress, limits::shard_count> shards_{};
};

} // namespace

std::unique_ptr<shard_task> make_sweeper(task_context& context) {
  return std::make_unique<sweeper>(context);
}

} // namespace caucus
