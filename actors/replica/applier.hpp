// Changes the tables: carries out the commands of committed log entries.
#pragma once

#include "actors/actor_clock.hpp"
#include "actors/fatal.hpp"
#include "actors/replica/disk_stats.hpp"
#include "actors/replica/interface.hpp"
#include "actors/type_ids.hpp"
#include "replication/invariant.hpp"
#include "storage/state_store.hpp"

#include <memory>
#include <unordered_map>
#include <utility>
#include <vector>

namespace caucus {

/// Like the log writer, but without a sync: after a crash the log is replayed.
/// Jobs of one shard that wait together become one request, so that the store
/// sees each shard once per batch. Blocks, so the node spawns it detached. If a
/// write fails or an entry cannot be read, the process ends, because replicas
/// must not diverge.
class applier_state {
public:
  static inline const char* name = "applier";

  applier_state(applier_actor::pointer self, storage::state_store* store,
                std::shared_ptr<disk_stats> stats, fatal_handler fatal)
    : self_(self), store_(store), stats_(std::move(stats)),
      fatal_(std::move(fatal)) {}

  applier_actor::behavior_type make_behavior() {
    return {[this](const apply_job& job) { queue(job); },
            [this](caf::flush_atom) { flush(); }};
  }

private:
  void queue(const apply_job& job) {
    if (failed_)
      return;
    if (jobs_waiting_++ == 0)
      self_->send(self_, caf::flush_atom_v);
    const auto [at, fresh]
      = place_of_.try_emplace(job.request.shard, requests_.size());
    if (fresh) {
      from_.push_back(job.from);
      requests_.push_back(job.request);
      return;
    }
    auto& entries = requests_[at->second].entries;
    entries.insert(entries.end(), job.request.entries.begin(),
                   job.request.entries.end());
  }

  void flush() {
    const auto from = std::exchange(from_, {});
    const auto requests = std::exchange(requests_, {});
    const auto jobs = std::exchange(jobs_waiting_, 0);
    place_of_.clear();
    std::size_t entries = 0;
    for (const auto& request : requests)
      entries += request.entries.size();
    std::vector<std::vector<storage::applied_entry>> out;
    const disk_batch timer{*stats_, self_};
    if (auto status = store_->apply(requests, out); !status.ok()) {
      failed_ = true;
      fatal_("what=apply_failed error=\"" + status.error + "\"",
             status.damaged);
      return;
    }
    replication::require(out.size() == requests.size(),
                         "apply answers each request");
    timer.written(jobs, entries);
    for (std::size_t i = 0; i < from.size(); ++i)
      self_->send(from[i], entries_applied{std::move(out[i])});
  }

  applier_actor::pointer self_;
  storage::state_store* store_;
  std::shared_ptr<disk_stats> stats_;
  fatal_handler fatal_;
  std::size_t jobs_waiting_ = 0;
  /// Both have the same length: `from_[i]` asked for `requests_[i]`.
  std::vector<replica_actor> from_;
  std::vector<storage::apply_request> requests_;
  std::unordered_map<shard_id, std::size_t> place_of_;
  bool failed_ = false;
};

using applier_impl = applier_actor::stateful_impl<applier_state>;

} // namespace caucus
