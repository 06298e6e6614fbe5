// Maintenance tasks that advance long-running jobs and close stalled streamed
// messages.
#include "actors/maintenance/jobs/stream_timeouts.hpp"
#include "actors/maintenance/shard_task.hpp"
#include "storage/format/directory_terms.hpp"
#include "storage/format/mention_position.hpp"

#include <utility>

namespace caucus {

namespace {

/// Advances long-running background jobs of any type, by proposing one Raft
/// command per step. The state machine executes each step and stores the
/// progress.
class job_runner : public shard_task {
public:
  using shard_task::shard_task;

  task<pause> step(shard_id shard) override {
    const auto next = find_command(shard);
    if (!next)
      co_return limits::job_poll;
    const bool is_large = !holds_alternative<start_purge>(*next);
    charge({is_large ? limits::job_step_entries : 0, 1});
    AWAIT(commit_here(shard, *next));
    if (!is_large)
      purge_started_ms_[shard.value()] = get<start_purge>(*next).now_ms;
    co_return limits::job_step_pause;
  }

private:
  std::optional<command> find_command(shard_id shard) {
    const auto queue = store_.jobs(shard);
    const auto now = services_.now();
    if (queue.needs_purge(now, services_.settings.get().purge_interval,
                          purge_started_ms_[shard.value()]))
      return start_purge{now};
    if (queue.size() > 0)
      return advance_job{};
    if (lacks_directory(shard))
      return start_directory{};
    return std::nullopt;
  }

  /// Whether the shard's indexes need a backfill: it has users, groups or
  /// mentions, but not the newest marker of the cluster's version.
  bool lacks_directory(shard_id shard) {
    const auto version = services_.settings.cluster_version();
    if (std::exchange(checked_version_, version) != version)
      directory_checked_ = {};
    const auto* mark = version >= version_1_3 ? storage::mention_series_mark
                                              : storage::inner_terms_mark;
    auto& checked = directory_checked_[shard.value()];
    const auto applied = store_.applied(shard);
    if (applied <= checked)
      return false;
    const auto has_rows = [&](storage::data_table table, const char* prefix) {
      return !store_.positions(shard, {table, {}, prefix}, {}, 1).empty();
    };
    if (has_rows(storage::data_table::directory, mark)) {
      checked = log_index{UINT64_MAX};
      return false;
    }
    for (const auto& [table, prefix] : storage::listed_ranges)
      if (has_rows(table, prefix))
        return true;
    if (version >= version_1_3 && has_rows(storage::data_table::mention, ""))
      return true;
    checked = applied;
    return false;
  }

  /// Per shard, the Raft log index up to which the name search index is known
  /// to need no backfill (`start_directory`).
  std::array<log_index, limits::shard_count> directory_checked_{};
  version_number checked_version_ = 0; // for which `directory_checked_` holds
  std::array<unix_ms, limits::shard_count> purge_started_ms_{};
};

class stream_closer : public shard_task {
public:
  using shard_task::shard_task;

  task<pause> step(shard_id shard) override {
    const pause silence = services_.settings.get().stream_silence;
    std::vector<task<>> parts;
    for (const auto& stream : watches_[shard.value()].find_silent(
           store_, shard, in_ms(silence), mono_now(self_)))
      parts.push_back(close(stream));
    charge({.commands = parts.size()});
    AWAIT(when_all_ended(std::move(parts)));
    co_return std::max<pause>(silence / limits::silence_checks,
                              limits::job_poll);
  }

private:
  task<> close(storage::stream_item stream) {
    conv_call call{
      stream.conv,
      stream.author,
      {},
      frame::msg_close{stream.conv, stream.seq, stream_status::failed}};
    call.privileged = true;
    AWAIT(call_here(call));
    ++services_.metrics.frames.silent_streams;
  }

  std::array<stream_timeouts, limits::shard_count> watches_{};
};

} // namespace

std::unique_ptr<shard_task> make_job_runner(task_context& context) {
  return std::make_unique<job_runner>(context);
}

std::unique_ptr<shard_task> make_stream_closer(task_context& context) {
  return std::make_unique<stream_closer>(context);
}

} // namespace caucus
