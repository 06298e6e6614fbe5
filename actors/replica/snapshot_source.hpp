// Sends a shard's frozen tables to another node, for a replica that is new or
// too far behind.
#pragma once

#include "actors/actor_clock.hpp"
#include "actors/replica/interface.hpp"
#include "actors/type_ids.hpp"
#include "model/limits.hpp"
#include "storage/checksum.hpp"
#include "storage/snapshot_store.hpp"

#include <utility>

namespace caucus {

/// Sends chunks of the tables that replicas offer, and releases unused ones. It
/// blocks, so the node spawns it detached. The store outlives it.
class snapshot_source_state {
public:
  static inline const char* name = "snapshot_source";

  snapshot_source_state(snapshot_source_actor::pointer self,
                        storage::snapshot_store* store)
    : self_(self), store_(store) {}

  snapshot_source_actor::behavior_type make_behavior() {
    self_->delayed_send(self_, limits::snapshot_tick, caf::tick_atom_v);
    return {
      [this](const snapshot_chunk_request& request) { return read(request); },
      [this](caf::tick_atom) {
        store_->expire(mono_now(self_));
        self_->delayed_send(self_, limits::snapshot_tick, caf::tick_atom_v);
      }};
  }

private:
  snapshot_chunk read(const snapshot_chunk_request& request) {
    snapshot_chunk result;
    storage::chunk_rows found;
    result.gone = !store_->read(request.shard, request.index, request.after,
                                mono_now(self_), found);
    result.crc = storage::crc32c(found.rows);
    result.rows = std::move(found.rows);
    result.last = std::move(found.last);
    result.complete = found.complete;
    return result;
  }

  snapshot_source_actor::pointer self_;
  storage::snapshot_store* store_;
};

using snapshot_source_impl
  = snapshot_source_actor::stateful_impl<snapshot_source_state>;

} // namespace caucus
