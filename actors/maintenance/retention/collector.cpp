// Garbage collection of unreferenced files: the maintenance task, and the actor
// that performs its blocking deletes.
#include "actors/maintenance/shard_task.hpp"
#include "actors/runtime/blocking.hpp"
#include "model/limits/files.hpp"

namespace caucus {

namespace {

/// Deletes an unreferenced file from the file store, refunds its owner's
/// storage quota, then deletes its database row.
class collector : public shard_task {
public:
  using shard_task::shard_task;

  task<pause> step(shard_id shard) override {
    auto& problem = context_.file_problems[shard.value()];
    const auto files = store_.released_files(shard, limits::file_step_max);
    if (!problem) // a retry is not charged to the budget again
      charge({files.size(), 2 * files.size()});
    if (files.empty()) {
      problem.reset();
      co_return limits::job_poll;
    }
    std::vector<task<>> parts;
    for (const auto& file : files)
      parts.push_back(collect(shard, file));
    AWAIT(when_all_ended(std::move(parts)));
    // A purge must still see the last error while a slow retry is in flight.
    context_.file_problems[shard.value()].reset();
    co_return limits::job_step_pause;
  }

private:
  task<> collect(shard_id shard, file_row file) {
    // An attached file is kept for a report: see `refund_evidence`.
    if (!file.sha256.empty() && file.state != file_state::attached) {
      const auto removed = AWAIT_RESULT(
        ask(self_, context_.file_deleter, object_name(file.id, file.sha256)));
      if (!removed) {
        context_.file_problems[shard.value()] = text_of(removed.error());
        AWAIT(failed_task(removed.error()));
      }
    }
    AWAIT(commit_command(self_, services_.actors.router, shard_of(file.owner),
                         refund_file{file.owner, file.id}));
    AWAIT(commit_here(shard, forget_file{file.id, file.released_by}));
    ++services_.metrics.maintenance.files_collected;
  }
};

class file_deleter_state {
public:
  static inline const char* name = "file_deleter";

  file_deleter_state(file_deleter_actor::pointer self, services_ptr services)
    : self_(self), services_(std::move(services)) {}

  file_deleter_actor::behavior_type make_behavior() {
    return {[this](const std::string& object) { return remove(object); }};
  }

private:
  caf::result<void> remove(const std::string& object) {
    if (mono_now(self_) < retry_at_ || services_->status.stopping)
      return error_with(errc::unavailable, problem_);
    const auto result = services_->file_store->remove(object);
    if (result.ok())
      return caf::unit;
    retry_at_ = mono_now(self_) + in_ms(limits::collector_retry);
    problem_ = "deleted files are still in the file store: " + result.problem;
    if (!services_->status.stopping) {
      ++services_->metrics.maintenance.file_deletes_failed;
      services_->events.add(log_level::warning, "file_not_deleted", {},
                            problem_);
    }
    return error_with(errc::unavailable, problem_);
  }

  file_deleter_actor::pointer self_;
  services_ptr services_;
  mono_ms retry_at_ = 0;
  std::string problem_;
};

} // namespace

std::unique_ptr<shard_task> make_collector(task_context& context) {
  return std::make_unique<collector>(context);
}

file_deleter_actor spawn_file_deleter(caf::actor_system& system,
                                      services_ptr services) {
  return spawn_blocking<file_deleter_actor::stateful_impl<file_deleter_state>>(
    system, std::move(services));
}

} // namespace caucus
