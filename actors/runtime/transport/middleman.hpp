// A replacement for CAF's network layer (its "middleman"), with optional TLS.
#pragma once

#include "actors/runtime/transport/tls_context.hpp"
#include "support/file.hpp"
#include "support/host_port.hpp"

#include <caf/actor_system_config.hpp>
#include <caf/io/middleman_actor.hpp>
#include <caf/io/scribe.hpp>

#include <memory>

namespace caucus {

/// Adds the actor that opens ports and connects to other nodes. It uses TLS
/// if `context` holds a context. caf::io::middleman must be loaded too.
/// `on_failure` may be null.
void load_own_middleman(caf::actor_system_config& config, current_tls context,
                        handshake_failure_handler on_failure);

struct own_middleman {
  /// Handles caf::publish_atom and caf::connect_atom like CAF's own
  /// middleman_actor. Null without load_own_middleman.
  caf::io::middleman_actor actor;
  bool over_tls = false;
};

[[nodiscard]] own_middleman find_middleman(caf::actor_system& system);

/// Wraps `socket` as a CAF connection without TLS. Call this on CAF's I/O
/// thread.
[[nodiscard]] caf::io::scribe_ptr plain_connection(caf::actor_system& system,
                                                   int socket);

/// Supplies a connected socket for the next `connect_atom`. Keep the returned
/// pointer until the response arrives. The networking actor (middleman) never
/// connects by itself: it has one thread, so a host that drops packets would
/// stall every cluster link. Thread safe.
[[nodiscard]] std::shared_ptr<const fd>
offer_socket(const caf::io::middleman_actor& middleman, const host_port& peer,
             fd socket);

} // namespace caucus
