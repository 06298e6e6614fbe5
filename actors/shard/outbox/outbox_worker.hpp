// Delivers cross-shard updates from each shard's transactional outbox.
#pragma once

#include "actors/services/services.hpp"

namespace caucus {

/// The outbox worker:
/// - updates members' conversation lists, which live in the members' shards,
///   and notifies added and removed members;
/// - registers presence watchers, and sends them the current presence;
/// - records in each conversation which members have a push device;
/// - trims the event feed.
///
/// Delivery is at-least-once: after a crash, the next leader repeats the
/// remaining rows, so every step is idempotent. Each shard has one batch of
/// rows in flight. Batches shrink when many shards are busy, so that a few
/// large groups cannot delay client commands.
///
/// `seed` seeds the retry jitter.
[[nodiscard]] outbox_worker_actor spawn_outbox_worker(caf::actor_system& system,
                                                      services_ptr services,
                                                      std::uint32_t seed);

} // namespace caucus
