// Opens and closes a shard's replica on this node.
#include "actors/replica/replica.hpp"

#include "actors/messages/type_ids.hpp"
#include "actors/replica/live_replica.hpp"

#include <memory>
#include <random>
#include <utility>
#include <vector>

namespace caucus {

namespace {

template <class T>
caf::result<T> unavailable() {
  return caf::make_error(errc::unavailable);
}

class replica_state {
public:
  static inline const char* name = "replica";

  replica_state(replica_actor::pointer self, replica_deps deps)
    : self_(self), deps_(std::move(deps)), random_(deps_.options.seed) {}

  replica_actor::behavior_type make_behavior() {
    return {
      [this](const propose& proposal) {
        return live_ ? live_->accept(proposal) : unavailable<apply_result>();
      },
      [this](const read_barrier&) {
        return live_ ? live_->barrier() : unavailable<apply_result>();
      },
      [this](const raft_mail& message) {
        if (live_)
          live_->receive(message);
      },
      [this](const read_status&) {
        if (live_)
          return live_->status();
        replica_status absent;
        absent.shard = deps_.shard;
        return absent;
      },
      [this](const open_replica&) { return open(); },
      [this](const close_replica& request) { return close(request); },
      [this](const change_members& request) {
        return live_ ? live_->change(request) : unavailable<void>();
      },
      [this](const transfer_leader& request) {
        return live_ ? live_->transfer(request) : unavailable<void>();
      },
      [this](const peer_suspected& suspicion) {
        if (live_)
          live_->on_peer_suspected(suspicion.peer);
      },
      [this](const cut_log& request) {
        if (live_)
          live_->cut(request);
      },
      [this](const log_written& result) { written(result); },
      [this](entries_applied& result) { applied(result); },
      [this](caf::tick_atom) { tick(); },
    };
  }

private:
  using opened = caf::typed_response_promise<replica_id>;
  using closed = caf::typed_response_promise<void>;

  void tick() {
    if (live_)
      live_->tick();
    else if (!std::exchange(ticked_, true) && deps_.found.replica.value() != 0)
      start(std::exchange(deps_.found, {}));
  }

  void start(const shard_log& found) {
    deps_.options.id = found.replica;
    deps_.options.seed = static_cast<std::uint32_t>(random_());
    live_ = std::make_shared<live_replica>(self_, deps_, last_ticket_);
    live_->start(found);
  }

  // -- opening the replica ----------------------------------------------------

  /// Generates a unique replica id from the seed, the time and the shard.
  replica_id new_id() {
    const auto words = std::to_string(random_()) + ":"
                       + std::to_string(deps_.options.seed) + ":"
                       + std::to_string(deps_.services->now()) + ":"
                       + std::to_string(deps_.shard.value());
    return make_replica_id(deps_.services->actors.node, stable_hash(words));
  }

  caf::result<replica_id> open() {
    if (live_ && closing_.empty())
      return live_->id();
    if (!ticked_ || !closing_.empty()
        || deps_.services->status.space_level != disk_space_level::enough)
      return unavailable<replica_id>();
    auto response = self_->make_response_promise<replica_id>();
    opening_.push_back(response);
    if (opening_.size() > 1)
      return response;
    deps_.options.id = new_id();
    submit({.create = deps_.options.id});
    return response;
  }

  /// Asks the log writer to create or delete the replica on disk.
  void submit(log_write job) {
    job.shard = deps_.shard;
    self_->send(deps_.services->actors.log_writer,
                log_job{replica_actor{self_},
                        std::make_shared<const log_write>(std::move(job)),
                        ++last_ticket_});
  }

  // -- closing the replica ----------------------------------------------------

  caf::result<void> close(const close_replica& request) {
    if (!ticked_ || !opening_.empty())
      return unavailable<void>();
    if (closing_.empty()) {
      if (!live_ || live_->id() != request.replica)
        return caf::unit;
      if (live_->term() > request.term)
        return caf::make_error(errc::conflict);
      if (!live_->may_close())
        return unavailable<void>();
      live_->stop();
    }
    auto response = self_->make_response_promise<void>();
    closing_.push_back(response);
    drop_when_idle();
    return response;
  }

  /// Deletes the shard's tables once none of its Raft log entries is still
  /// being applied.
  void drop_when_idle() {
    if (closing_.empty() || !live_ || !live_->idle())
      return;
    last_ticket_ = live_->last_ticket();
    live_.reset();
    submit({.drop = true});
  }

  // -- results of disk writes -------------------------------------------------

  void written(const log_written& result) {
    if (live_)
      return live_->written(result);
    if (result.ticket != last_ticket_)
      return; // stale result for a replica that has been closed
    for (auto& one : std::exchange(closing_, {}))
      one.deliver();
    if (opening_.empty())
      return;
    start({.replica = deps_.options.id});
    for (auto& one : std::exchange(opening_, {}))
      one.deliver(live_->id());
  }

  void applied(entries_applied& result) {
    if (!live_)
      return;
    live_->applied(result);
    drop_when_idle();
  }

  replica_actor::pointer self_;
  replica_deps deps_;
  std::minstd_rand random_;
  std::shared_ptr<live_replica> live_;
  bool ticked_ = false;
  /// Sequence number of the shard's last Raft log write.
  std::uint64_t last_ticket_ = 0;

  /// Requests waiting for the replica to be created or deleted on disk.
  std::vector<opened> opening_;
  std::vector<closed> closing_;
};

} // namespace

replica_actor spawn_replica(caf::actor_system& system, replica_deps deps) {
  return system.spawn<replica_actor::stateful_impl<replica_state>>(
    std::move(deps));
}

} // namespace caucus
