// Connects the actor systems of the nodes, with CAF's BASP inside mutual TLS.
// remoting.cpp lists CAF's problems and our workarounds.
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
};

/// Returns why a node must not start with these options, or nothing. Without
/// TLS it may listen on loopback only: whoever connects is taken for a node.
[[nodiscard]] std::string problem_of(const remoting_options& options);

/// Adds CAF's I/O to the configuration. Call it before creating the actor
/// system. Returns an error text if the TLS files cannot be used: then the node
/// must not open its gate.
[[nodiscard]] std::string configure_remoting(caf::actor_system_config& config,
                                             const remoting_options& options);

/// Ends CAF's servers that let strangers spawn actors and change settings. Call
/// it after creating the actor system, and before `open_gate`.
void lock_down(caf::actor_system& system);

/// Listens for other nodes. Returns the port, or an error text.
[[nodiscard]] expected<std::uint16_t>
open_gate(caf::actor_system& system, const gate_actor& gate,
          const remoting_options& options);

/// Stops accepting connections. Blocks for a moment.
void close_gate(caf::actor_system& system, const gate_actor& gate,
                std::uint16_t port);

/// Why a node could not be reached or did not accept us. `text` is for people.
struct dial_problem {
  errc code = errc::unavailable;
  std::string text;
  /// True if the gate was reached: it gave this error, or no answer in time.
  bool answered = false;
};

/// Connects to the gate at HOST:PORT. Blocks for the name lookup, and then for
/// at most limits::link_connect_timeout and limits::link_hello_timeout.
[[nodiscard]] expected<gate_actor, dial_problem>
dial(caf::actor_system& system, const std::string& address);

/// Asks the node at `address` to admit this one, which has no number yet.
/// Blocks as long as `dial`, and then for at most `limit`. errc::node_taken,
/// errc::node_removed and errc::incompatible are final. After errc::timeout,
/// the number may have been given. After other errors try again, at the same
/// node or at another one.
[[nodiscard]] expected<join_answer, dial_problem>
ask_to_join(caf::actor_system& system, const std::string& address,
            const join_request& request, std::chrono::milliseconds limit);

/// Greets the node at `address`. Blocks as long as `dial`, and then for at most
/// limits::link_hello_timeout.
[[nodiscard]] expected<cluster::greeting, dial_problem>
ask_for_greeting(caf::actor_system& system, const std::string& address,
                 const cluster::greeting& own);

/// A dialer with a thread of its own.
[[nodiscard]] dialer_actor spawn_dialer(caf::actor_system& system);

} // namespace caucus
