// Routes each command to the node and actor that own its conversation or user.
#pragma once

#include "actors/services/services.hpp"

namespace caucus {

/// Routes each request to its shard's leader, locally or over a cluster link.
/// Multi-shard queries are scattered to all relevant nodes. Requests that
/// arrive over a cluster link bypass the router, which prevents routing loops.
/// Most client commands bypass it too; see client_routes.hpp.
///
/// Runs on CAF's thread pool for the node's lifetime. If the router fails, the
/// node exits, because the leader table would become outdated.
[[nodiscard]] router_actor spawn_router(caf::actor_system& system,
                                        services_ptr services);

} // namespace caucus
