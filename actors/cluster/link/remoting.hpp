// Connects the nodes' actor systems, using CAF's wire protocol (BASP) over
// mutual TLS. remoting.cpp lists the workarounds for CAF's problems.
#pragma once

#include "actors/messages/interfaces/link.hpp"
#include "actors/runtime/transport/shutdown.hpp"
#include "actors/runtime/transport/tls_context.hpp"
#include "model/error.hpp"
#include "support/expected.hpp"

#include <caf/all.hpp>

#include <chrono>
#include <cstdint>
#include <string>
#include <string_view>

namespace caucus {

struct remoting_options {
  std::string host = "127.0.0.1"; // address to listen on
  std::uint16_t port = 0;         // 0: any free port
  tls_files tls;
  handshake_failure_handler on_handshake_failure{};
  current_tls context = std::make_shared<current_tls::element_type>();
};

/// Loads `options.tls` into `options.context`. Open connections are not
/// affected. After an error, the previous context stays in use.
expected<void> load_remoting_tls(const remoting_options& options);

/// Validates the options. Without TLS only loopback is allowed, because every
/// peer would be trusted as a cluster member.
expected<void> validate_remoting(const remoting_options& options);

/// Adds CAF's I/O module to the configuration. Call before creating the actor
/// system. Fails if the TLS files are unusable, in which case the node must not
/// open its cluster port.
expected<void> configure_remoting(caf::actor_system_config& config,
                                  const remoting_options& options);

/// Stops CAF's built-in services that let remote peers spawn actors and change
/// settings. Call after creating the actor system, and before `open_gate`.
void lock_down(caf::actor_system& system);

/// Listens for other nodes. Returns the port, or an error text.
[[nodiscard]] expected<std::uint16_t>
open_gate(caf::actor_system& system, const gate_actor& gate,
          const remoting_options& options);

/// Stops accepting connections. Blocks for a moment.
void close_gate(caf::actor_system& system, const gate_actor& gate,
                std::uint16_t port);

/// Why a peer was unreachable or rejected a request. `text` is human-readable.
struct dial_error {
  errc code = errc::unavailable;
  std::string text;
  /// True if the connection succeeded, and the request then failed or timed
  /// out.
  bool responded = false;
};

/// Connects to the cluster port at HOST:PORT. Blocks for the DNS lookup, and
/// then for at most limits::link_connect_timeout plus
/// limits::link_hello_timeout.
[[nodiscard]] expected<gate_actor, dial_error> dial(caf::actor_system& system,
                                                    const std::string& address);

/// Asks the node at `address` to admit this node and assign it a node id.
/// Blocks like `dial`, plus at most `limit`. errc::node_taken,
/// errc::node_removed and errc::incompatible are permanent. After
/// errc::timeout, a node id may have been assigned. Retry other errors on any
/// node.
[[nodiscard]] expected<join_response, dial_error>
ask_to_join(caf::actor_system& system, const std::string& address,
            const join_request& request, std::chrono::milliseconds limit);

/// Exchanges discovery greetings with the node at `address`: each side's
/// cluster identity or, if no cluster exists yet, its bootstrap vote. Blocks
/// like `dial`, plus at most limits::link_hello_timeout.
[[nodiscard]] expected<cluster::greeting, dial_error>
ask_for_greeting(caf::actor_system& system, const std::string& address,
                 const cluster::greeting& own);

/// Spawns an actor that runs `dial` on a dedicated thread.
[[nodiscard]] dialer_actor spawn_dialer(caf::actor_system& system);

} // namespace caucus
