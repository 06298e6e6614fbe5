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

/// HIGH-WATER MARK WRITER: persists the upper bound on message id timestamps.
/// It has a dedicated thread, so that the sequencer never blocks on the disk.
using high_water_mark_writer_actor = caf::typed_actor<
  // Persists an upper bound on message id timestamps (Unix ms), and returns it
  // once it is durable.
  caf::result<std::int64_t>(std::int64_t)>;

/// Returns the previous run's upper bound on message id timestamps, or 0 if
/// there is none. Returns nullopt if it is corrupt; the node must then not
/// start, because it could reuse ids.
[[nodiscard]] std::optional<unix_ms>
load_high_water_mark(storage::node_store& store);

/// After an idle period, a new message waits for this actor's write before it
/// reaches the Raft log. Slow-disk detection must therefore also monitor these
/// writes, which are recorded in `stats`.
///
/// While `is_alone` says that the cluster has no other node, the write needs no
/// sync: no id is published before this node has synced its Raft log, which is
/// in the same write-ahead log. Followers could commit an id without that sync.
high_water_mark_writer_actor spawn_high_water_mark_writer(
  caf::actor_system& system, storage::node_store* store, fatal_handler fatal,
  std::shared_ptr<disk_stats> stats = std::make_shared<disk_stats>(),
  std::function<bool()> is_alone = [] { return false; });

struct sequencer_deps {
  node_id node;
  wall_clock now;
  unix_ms high_water_mark_ms = 0; // stored upper bound on id timestamps
  high_water_mark_writer_actor mark_writer;
  event_log* events = nullptr; // outlives the sequencer
};

sequencer_actor spawn_sequencer(caf::actor_system& system, sequencer_deps deps);

} // namespace caucus
