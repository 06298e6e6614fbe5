// The actor of one shard's replica.
#pragma once

#include "actors/replica/live_replica.hpp"

#include <memory>
#include <optional>
#include <random>
#include <vector>

namespace caucus {

/// Each node has this actor for every shard, as long as the node lives, so
/// others can keep its handle. If the node has no replica of the shard,
/// commands fail with errc::unavailable. `open_replica` creates an empty
/// replica; `close_replica` ends it and deletes its data.
///
/// Life: waits for its first `tick`, which the node sends once `services` is
/// complete. Then it starts the replica that was found on disk, if any.
class replica_state {
public:
  static inline const char* name = "replica";

  replica_state(replica_actor::pointer self, replica_deps deps);
  replica_actor::behavior_type make_behavior();

private:
  using opened = caf::typed_response_promise<replica_id>;
  using closed = caf::typed_response_promise<void>;

  caf::result<replica_id> open();
  caf::result<void> close(const close_replica& request);
  void drop_when_idle();
  void written(const log_written& result);
  void applied(const entries_applied& result);
  void tick();
  void start(const shard_log& found);
  /// Sends the job that opens or closes the replica to the log writer.
  void submit(log_write job);
  [[nodiscard]] replica_id new_id();

  replica_actor::pointer self_;
  replica_deps deps_;
  std::minstd_rand random_;
  std::shared_ptr<live_replica> live_;
  bool ticked_ = false;
  /// Ticket of the shard's last job at the log writer.
  std::uint64_t last_ticket_ = 0;

  /// Who waits for the job that opens or closes the replica.
  std::vector<opened> opening_;
  std::vector<closed> closing_;
};

using replica_impl = replica_actor::stateful_impl<replica_state>;

} // namespace caucus
