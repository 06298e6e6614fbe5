// Replays account deletions offline, without actors or Raft.
#include "apps/caucusd/restore/replay_erasures.hpp"

#include "actors/conversation/entries.hpp"
#include "actors/maintenance/removal/shard_sweep.hpp"
#include "apps/caucusd/clock.hpp"
#include "model/snowflake.hpp"

#include <algorithm>
#include <stdexcept>

namespace caucus::node {

namespace {

class erasure_replay {
public:
  erasure_replay(storage::offline_store& store, node_id self,
                 unix_ms high_water_mark_ms)
    : store_(store), self_(self),
      id_ms_(std::max(now_, high_water_mark_ms + 1)) {}

  void commit(shard_id shard, const command& change) {
    // Tolerate `message_not_found`: the scan also finds messages that are
    // awaiting deletion by a background job.
    if (const auto error = store_.commit(shard, change).error;
        error != errc::none && error != errc::message_not_found)
      throw std::runtime_error{"cannot replay an account deletion: "
                               + std::string{to_string(error)}};
  }

  /// Scans a shard once to remove deleted users' data. Returns false if the
  /// shard has no pending deletions.
  bool sweep_shard(shard_id shard) {
    shard_sweep sweep{store_.state(), shard};
    if (sweep.has_ended())
      return false;
    while (!sweep.has_ended()) {
      const auto work = sweep.take_step(now_, false);
      for (const auto& user : work.candidates) {
        const auto account = store_.state().user(user);
        sweep.note_candidate(user, account && !account->disabled);
      }
      for (const auto& [target, change] : work.commits)
        commit(target, change);
      for (const auto& call : work.calls)
        visit(
          [&]<class Request>(const Request& request) {
            if constexpr (adds_entry<Request>)
              add_entry(call.conv, make_command(call, request));
          },
          call.op);
    }
    return true;
  }

  [[nodiscard]] unix_ms high_water_mark_ms() const { return id_ms_ + 1; }

private:
  void add_entry(const conv_id& conv, command change) {
    const auto id = make_id(store_.state().conversation(conv).value().last_id);
    stamp_command(change, id, now_);
    commit(shard_of(conv), change);
  }

  /// Generates a message id above `floor`, which may have been issued by a node
  /// that is not in the backup.
  message_id make_id(message_id floor) {
    if (++id_count_ == snowflake::ids_per_ms
        || snowflake::make(id_ms_, self_, id_count_) <= floor) {
      id_ms_ = std::max(id_ms_, snowflake::time_of(floor)) + 1;
      id_count_ = 0;
    }
    return snowflake::make(id_ms_, self_, id_count_);
  }

  storage::offline_store& store_;
  node_id self_;
  unix_ms now_ = now_ms();
  unix_ms id_ms_;
  std::uint64_t id_count_ = 0;
};

} // namespace

unix_ms replay_erasures(storage::offline_store& store, node_id self,
                        unix_ms high_water_mark_ms,
                        std::span<const remove_user> erasures) {
  erasure_replay replay{store, self, high_water_mark_ms};
  for (const auto& erasure : erasures)
    replay.commit(shard_of(erasure.user), erasure);
  // Repeat until done: the shard that stores a deleted account creates work for
  // all other shards, including those already scanned.
  for (bool had_work = true; had_work;) {
    had_work = false;
    for (std::uint16_t i = 0; i < limits::shard_count; ++i)
      had_work = replay.sweep_shard(shard_id{i}) || had_work;
  }
  return replay.high_water_mark_ms();
}

} // namespace caucus::node
