// State shared by all actors of a node.
#pragma once

#include "actors/runtime/audit_log.hpp"
#include "actors/runtime/event_log.hpp"
#include "actors/services/actor_registry.hpp"
#include "actors/services/inbox_cache.hpp"
#include "actors/services/live_settings.hpp"
#include "actors/services/node_metrics.hpp"
#include "actors/services/node_status.hpp"
#include "auth/key_ring.hpp"
#include "model/limits/feed.hpp"
#include "storage/files/guarded_store.hpp"

namespace caucus {

/// Owns the state that a node's actors share, and outlives them all. A function
/// or an actor that needs only one part takes that part.
struct node_services {
  actor_registry actors;
  live_settings settings;
  node_metrics metrics;
  node_status status;
  inbox_cache inboxes;
  wall_clock now;
  /// Scales buffers to the memory limit. Set before any actor starts.
  std::size_t cache_percent = 100;
  /// Operational events. Actors report them here instead of logging directly.
  mutable event_log events;
  audit_log audit;
  /// Stores uploaded files. The store monitor actor sets its location.
  const std::shared_ptr<files::guarded_store> file_store
    = std::make_shared<files::guarded_store>();
  /// The signing keys from `token.key`. Cluster links and the controller merge
  /// in new keys.
  const std::shared_ptr<auth::key_ring> token_keys
    = std::make_shared<auth::key_ring>();
};

using services_ptr = std::shared_ptr<node_services>;

} // namespace caucus
