// The node's only source of message ids.
#pragma once

#include "actors/messages/interfaces/conversation.hpp"
#include "actors/messages/type_ids.hpp"
#include "actors/runtime/event_log.hpp"
#include "actors/runtime/fatal.hpp"
#include "actors/services/disk_stats.hpp"
#include "model/snowflake.hpp"
#include "storage/rocks/database.hpp"

namespace caucus {

/// HORIZON KEEPER: writes the sequencer's high-water mark and syncs. It blocks,
/// so it has a thread of its own: the sequencer never waits for a disk.
using high_water_mark_writer_actor = caf::typed_actor<
  // Persists a horizon (ms since 1970); answers it when it is durable.
  caf::result<std::int64_t>(std::int64_t)>;

/// Reads the mark of an earlier run; 0 if there is none. Empty if it is
/// damaged: then the node must not start, because it could use an id twice.
[[nodiscard]] std::optional<unix_ms>
load_high_water_mark(storage::node_store& store);

/// After an idle period, a send waits for this write before it reaches the log.
/// So the disk guard must watch `stats` too.
high_water_mark_writer_actor spawn_high_water_mark_writer(
  caf::actor_system& system, storage::node_store* store, fatal_handler fatal,
  std::shared_ptr<disk_stats> stats = std::make_shared<disk_stats>());

struct sequencer_deps {
  node_id node;
  wall_clock now;
  unix_ms horizon_ms = 0; // what load_high_water_mark found
  high_water_mark_writer_actor keeper;
  event_log* events = nullptr; // outlives the sequencer
};

sequencer_actor spawn_sequencer(caf::actor_system& system, sequencer_deps deps);

} // namespace caucus
