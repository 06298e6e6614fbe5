// Serves one client's WebSocket by translating its commands to Redis queries.
#pragma once

#include "apps/caucus-redis/hub.hpp"
#include "auth/token.hpp"
#include "net/connection/connection_events.hpp"

namespace caucus::redis {

/// State shared by all connections and by `accounts`. Lives as long as the
/// process.
struct hub_services {
  data_actor data;
  std::string secret;
  client_limits limits;
  auth::token_authority tokens{secret};
  hub here{data}; // only for the I/O thread
};

/// Spawns an actor for each new connection.
struct acceptor : net::connection_acceptor {
  acceptor(caf::actor_system& sys, io_unit& unit, hub_services& shared)
    : sys(sys), unit(unit), shared(shared) {}
  std::shared_ptr<net::connection_events> accept() override;

  caf::actor_system& sys;
  io_unit& unit;
  hub_services& shared;
};

} // namespace caucus::redis
