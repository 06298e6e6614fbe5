// What all actors of a node share.
#pragma once

#include "actors/runtime/audit_log.hpp"
#include "actors/runtime/event_log.hpp"
#include "actors/services/actor_registry.hpp"
#include "actors/services/live_settings.hpp"
#include "actors/services/node_metrics.hpp"
#include "actors/services/node_status.hpp"
#include "auth/key_ring.hpp"
#include "model/limits/feed.hpp"
#include "storage/files/guarded_store.hpp"

namespace caucus {

/// Owns the shared parts, and outlives all actors. A function or an actor that
/// needs only one part takes that part.
struct node_services {
  actor_registry actors;
  live_settings settings;
  node_metrics metrics;
  node_status status;
  wall_clock now;
  /// Events for the operator. Actors report here and never write to the log.
  mutable event_log events;
  audit_log audit;
  /// The bytes of uploaded files. The store keeper tells it where they are.
  const std::shared_ptr<files::guarded_store> file_store
    = std::make_shared<files::guarded_store>();
  /// The content of `token.key`. Links and the controller add to it.
  const std::shared_ptr<auth::key_ring> token_keys
    = std::make_shared<auth::key_ring>();
};

using services_ptr = std::shared_ptr<node_services>;

} // namespace caucus
