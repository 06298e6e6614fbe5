// Physically removes deleted text from this node's disk.
#include "actors/maintenance/jobs/purger.hpp"

#include "actors/messages/type_ids.hpp"
#include "actors/runtime/actor_clock.hpp"
#include "actors/runtime/blocking.hpp"
#include "model/limits/jobs.hpp"
#include "storage/rocks/rocks_handles.hpp"
#include "storage/search/node_index.hpp"

namespace caucus {

namespace {

class purger_state {
public:
  static inline const char* name = "purger";

  purger_state(purger_actor::pointer self, services_ptr services,
               storage::purge_store* store, search::node_index* index)
    : self_(self), services_(std::move(services)), store_(store),
      index_(index) {}

  purger_actor::behavior_type make_behavior() {
    return {[this](caf::tick_atom) {
      const auto wait = is_running_ ? take_step() : prepare();
      self_->delayed_send(self_, wait, caf::tick_atom_v);
    }};
  }

private:
  /// The time until the next tick.
  using pause = std::chrono::milliseconds;

  /// Starts erasing deleted text from disk (a purge) when the number of ready
  /// shards stops growing. Shards share database files, so purging them
  /// together is much cheaper.
  pause prepare() {
    merge_next_list();
    const auto tasks = store_->tasks();
    const auto before = std::exchange(ready_, {}).size();
    for (const auto& task : tasks)
      if (store_->is_ready(task))
        ready_.push_back(task);
      else
        self_->send(services_->actors.backup_source,
                    truncation_notice{task.shard, task.through, true});
    if (!ready_.empty() && ready_.size() <= before) {
      if (const auto status = store_->begin(ready_); !status)
        return fail(status.error().message);
      // Erase deleted text from the search index before the database, because
      // the database's last step marks the whole purge as done.
      for (const auto& task : ready_)
        if (index_ != nullptr && !purge_index(task.shard))
          return fail("cannot purge the search index");
      is_running_ = true;
      self_->send(services_->actors.maintenance, purge_problem{});
    }
    return tasks.empty() ? limits::job_poll : limits::purge_poll;
  }

  bool purge_index(shard_id shard) {
    bool is_purged = false;
    // A failed read discards the index, so the next attempt succeeds.
    (void)storage::try_reads(
      [&] { is_purged = index_->purge(shard, services_->status.stopping); });
    return is_purged;
  }

  /// Checks one shard's list of stale rows per minute, round-robin. A failed
  /// merge leaves the list unchanged until the next round.
  void merge_next_list() {
    const auto minute = mono_now(self_) / in_ms(std::chrono::minutes{1});
    if (std::exchange(merge_minute_, minute) != minute)
      (void)store_->merge_stale_list(
        shard_id{static_cast<std::uint16_t>(minute % limits::shard_count)},
        limits::stale_spans_max);
  }

  pause take_step() {
    using progress = storage::purge_store::progress;
    auto now = progress::working;
    if (const auto status = store_->step(services_->status.stopping, now);
        !status)
      return fail(status.error().message);
    // Backup snapshots keep the replaced files on disk. Later snapshots do not,
    // so each purge interrupts a backup at most once.
    const bool is_pinned
      = now == progress::waiting && store_->awaits_deletion();
    if (!std::exchange(was_pinned_, is_pinned) && is_pinned)
      self_->send(services_->actors.backup_source, revoke_backup_snapshots{});
    if (now == progress::done)
      finish();
    return now == progress::waiting ? limits::purge_poll : pause{1};
  }

  void finish() {
    is_running_ = false;
    ++services_->metrics.maintenance.purges_done;
    for (const auto& task : std::exchange(ready_, {}))
      services_->events.add(
        log_level::info, "purged", {"shard", task.shard.value()},
        "deleted text has been purged from this node's disk");
  }

  /// Reports the failure and schedules a retry. Fatal write errors in the Raft
  /// log or the tables are handled elsewhere, by terminating the node.
  pause fail(const std::string& problem) {
    is_running_ = false;
    if (!services_->status.stopping) {
      ++services_->metrics.maintenance.purges_failed;
      self_->send(services_->actors.maintenance, purge_problem{problem});
      services_->events.add(
        log_level::error, "purge_failed", {},
        "deleted text remains on this node's disk until a retry succeeds: "
          + problem);
    }
    return limits::purge_retry;
  }

  purger_actor::pointer self_;
  services_ptr services_;
  storage::purge_store* store_;
  search::node_index* index_;
  std::vector<storage::purge_task> ready_;
  std::int64_t merge_minute_ = 0;
  bool is_running_ = false;
  bool was_pinned_ = false;
};

} // namespace

purger_actor spawn_purger(caf::actor_system& system, services_ptr services,
                          storage::purge_store* store,
                          search::node_index* index) {
  return spawn_blocking<purger_actor::stateful_impl<purger_state>>(
    system, std::move(services), store, index);
}

} // namespace caucus
