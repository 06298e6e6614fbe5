// Sends push notifications to the devices of users who are away.
#pragma once

#include "actors/delivery/push/push_stats.hpp"
#include "actors/services/actor_registry.hpp"
#include "actors/services/failure_monitor.hpp"
#include "actors/services/live_settings.hpp"
#include "auth/token.hpp"
#include "net/outbound/request_maker.hpp"
#include "storage/rocks/state_store.hpp"

namespace caucus {

struct pusher_deps {
  const actor_registry& actors;
  const live_settings& settings;
  std::shared_ptr<failure_monitor> failures;
  wall_clock now;
  storage::state_store* state = nullptr;
  std::shared_ptr<outbound::sender> sender;
  /// Returns a request builder with the current push service credentials.
  std::function<std::shared_ptr<const outbound::request_maker>()> maker;
  std::shared_ptr<push_stats> stats;
  std::shared_ptr<const auth::token_authority> tokens;
  std::uint32_t seed = 0;                               // for retry jitter
  std::size_t index = 0;                                // in `actors.pushers`
  std::size_t requests_max = limits::push_requests_max; // in flight
};

/// Creates the failure monitor that a node's pushers share.
std::shared_ptr<failure_monitor> make_push_monitor(node_problems& problems,
                                                   event_log& events);

pusher_actor spawn_pusher(caf::actor_system& system, pusher_deps deps);

} // namespace caucus
