// Holds one read snapshot for each node that is running a backup.
#include "actors/backup/backup_source.hpp"

#include "actors/runtime/actor_clock.hpp"
#include "actors/runtime/blocking.hpp"
#include "actors/sequencer/sequencer.hpp"
#include "actors/services/requests.hpp"
#include "model/limits.hpp"
#include "model/limits/backups.hpp"

#include <map>

namespace caucus {

namespace {

class backup_source_state : actor_scoped {
public:
  static inline const char* name = "backup_source";

  backup_source_state(backup_source_actor::pointer self, services_ptr services,
                      storage::database* db)
    : self_(self), services_(std::move(services)), db_(*db) {}

  backup_source_actor::behavior_type make_behavior() {
    return {[this](const freeze_store& request) {
              return respond_with(self_, freeze(request));
            },
            [this](const read_frozen& request) { return read(request); },
            [this](caf::tick_atom) { expire(); }};
  }

private:
  struct lease {
    std::unique_ptr<storage::frozen_store> store;
    mono_ms used = 0;
  };

  /// Queries leadership before taking the snapshot, so that the snapshot
  /// contains every write that those leaders had acknowledged.
  task<store_copy> freeze(freeze_store request) {
    leases_.erase(request.reader);
    store_copy copy;
    if (request.releases)
      co_return copy;
    leases_[request.reader].used = mono_now(self_);
    start_timer();
    const auto statuses = AWAIT(read_statuses());
    const auto held = leases_.find(request.reader);
    if (held == leases_.end()) // the backup was abandoned meanwhile
      co_return error_with(errc::unavailable);
    auto& store = held->second.store;
    if (!store)
      store = std::make_unique<storage::frozen_store>(db_);
    for (std::uint16_t i = 0; i < statuses.size(); ++i)
      if (const auto applied = store->applied(shard_id{i});
          applied != log_index{})
        copy.groups.push_back(
          {shard_id{i}, applied, statuses[i].term, statuses[i].serves});
    copy.horizon_ms = load_high_water_mark(db_.node()).value_or(0);
    co_return copy;
  }

  /// Returns the local replica statuses by shard. A failed query gives an empty
  /// status.
  task<std::vector<replica_status>> read_statuses() {
    const auto& replicas = services_->actors.replicas;
    std::vector<task<replica_status>> requests;
    for (std::uint16_t i = 0; i < replicas.size(); ++i)
      requests.push_back(ask(self_, replicas[i], read_status{shard_id{i}}));
    std::vector<replica_status> found;
    for (auto& request : requests) {
      const auto status = AWAIT_RESULT(std::move(request));
      found.push_back(status ? *status : replica_status{});
    }
    co_return found;
  }

  caf::result<storage::frozen_page> read(const read_frozen& request) {
    const auto held = leases_.find(request.reader);
    if (held == leases_.end() || !held->second.store)
      return error_with(errc::conflict,
                        "the node was unavailable during the backup");
    held->second.used = mono_now(self_);
    storage::frozen_page page;
    if (const auto status = held->second.store->read(request.query, page);
        !status.ok())
      return error_with(errc::conflict, status.error);
    return page;
  }

  /// Releases abandoned snapshots, for example after the node that was running
  /// the backup has crashed. An open snapshot keeps deleted messages on disk.
  void expire() {
    has_timer_ = false;
    std::erase_if(leases_, [this](const auto& held) {
      return !services_->actors.reaches(held.first)
             || mono_now(self_) - held.second.used
                  > in_ms(limits::backup_frozen_idle_max);
    });
    start_timer();
  }

  void start_timer() {
    if (!leases_.empty() && !std::exchange(has_timer_, true))
      self_->delayed_send(self_, limits::control_tick, caf::tick_atom_v);
  }

  backup_source_actor::pointer self_;
  services_ptr services_;
  storage::database& db_;
  std::map<node_id, lease> leases_; // by reader
  bool has_timer_ = false;
};

} // namespace

backup_source_actor spawn_backup_source(caf::actor_system& system,
                                        services_ptr services,
                                        storage::database* db) {
  return spawn_blocking<
    backup_source_actor::stateful_impl<backup_source_state>>(
    system, std::move(services), db);
}

} // namespace caucus
