// Creates connection actors.
#pragma once

#include "actors/connection/admission_queue.hpp"
#include "actors/runtime/pinned.hpp"
#include "actors/runtime/task.hpp"
#include "actors/services/services.hpp"
#include "auth/token.hpp"
#include "net/admission/quota_table.hpp"
#include "net/connection/connection_events.hpp"

#include <functional>
#include <memory>

namespace caucus {

/// Each user's quota on this node, shared by all of the user's connections.
using user_quotas = net::quota_table<user_id>;

[[nodiscard]] inline net::quota user_quota_of(const client_limits& limits) {
  return {limits.connections_per_user,
          {},
          rate::per_second(limits.user_commands_per_second)};
}

/// Sends every request to the router, which tests replace with a fake actor.
task<frame::reply> route_via_router(caf::scheduled_actor* self,
                                    node_services& services,
                                    const caf::message& request);

/// The state that all connections of one I/O thread share.
struct connection_services {
  services_ptr node_services;
  relay_actor relay;
  std::shared_ptr<const auth::token_authority> tokens;
  /// Creates a unique connection id. Call it on the I/O thread.
  std::function<connection_id()> new_connection_id;
  /// Creates an unguessable group id. The same user and the same non-empty
  /// idempotency key (`cid`) always give the same id. Thread safe.
  std::function<conv_id(const user_id& user, const std::string& cid)> new_group;
  /// Shared by all I/O threads.
  std::shared_ptr<user_quotas> users
    = std::make_shared<user_quotas>(user_quota_of({}));
  /// Backends have no rate limit, but their commands in flight are limited.
  std::shared_ptr<user_quotas> programs
    = std::make_shared<user_quotas>(net::quota{});
  /// Internal requests in flight that count towards `limits::thread_calls_max`.
  /// Use only on the I/O thread.
  std::shared_ptr<std::size_t> calls_sent = std::make_shared<std::size_t>();
  /// Limits how many users have low-priority requests in flight. Use only on
  /// the I/O thread.
  std::shared_ptr<admission_queue> admission
    = std::make_shared<admission_queue>();
  /// Sends an internal request, and must not complete synchronously. A node
  /// uses `route_request`, which bypasses the router.
  decltype(&route_via_router) route = route_via_router;
};

/// Starts the actor of a new socket, on the socket's I/O thread.
connection_actor
spawn_connection(io_unit& unit,
                 std::shared_ptr<const connection_services> services,
                 std::shared_ptr<net::frame_sink> out);

/// Spawns a connection actor for each new WebSocket of one I/O thread. Runs on
/// that thread, and lives as long as its `io_unit`.
class connection_spawner : public net::connection_acceptor {
public:
  connection_spawner(io_unit& unit,
                     std::shared_ptr<const connection_services> services)
    : unit_(unit), services_(std::move(services)) {}

  std::shared_ptr<net::connection_events> accept() override;

private:
  io_unit& unit_;
  std::shared_ptr<const connection_services> services_;
};

} // namespace caucus
