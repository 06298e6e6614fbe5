// The HTTP and WebSocket server for clients. This header includes no Boost
// headers.
#pragma once

#include "model/limits.hpp"
#include "net/admission/address_guard.hpp"
#include "net/connection/connection_events.hpp"
#include "net/http/allowed_origins.hpp"
#include "net/http/http_service.hpp"
#include "net/socket/server_counters.hpp"
#include "net/socket/tls_keys.hpp"
#include "support/expected.hpp"

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <string>
#include <vector>

namespace boost::asio {
class io_context;
} // namespace boost::asio

namespace caucus::net {

struct server_options {
  /// The IP address or host name to listen on.
  std::string host = "127.0.0.1";
  /// 0: the kernel chooses a free port, and `server::bind` returns its number.
  std::uint16_t port = 8080;
  /// Each thread has its own io_context and its own sockets. At least 1.
  std::size_t io_threads = 1;
  /// The connection limit. Further connections evict one, or get HTTP 503.
  std::size_t connections_max = limits::connections_max;
  /// Without a certificate, the server uses plain HTTP and WebSocket.
  tls_files tls{};
  client_limits limits{};
  address_rules addresses{};
  allowed_origins origins{};
  /// True if users reach the node over HTTPS, possibly through a reverse proxy.
  bool has_https_url = false;
  /// The memory limit for all client buffers on this node (see
  /// `buffer_budget`).
  std::size_t buffered_bytes_max = SIZE_MAX;
};

/// Owns the listener, the I/O threads and all client sockets. Lifecycle:
///
/// 1. Construct the server, which creates the io_contexts, and call `bind`.
/// 2. Pin actors to the io_contexts, and call `start`.
/// 3. Call `stop_accepting`, and let the actors close their connections.
/// 4. Call `stop`, which joins all threads.
///
/// The destructor destroys the io_contexts and their queued handlers, so
/// `service` must have responded to every request by then. Only the main thread
/// may use the server, except for `counts` and `set_rules`.
class server {
public:
  server(server_options options, http_service& service, static_files files);
  server(const server&) = delete;
  server& operator=(const server&) = delete;
  ~server();

  /// Starts listening, and returns the port number. Connections queue until
  /// `start`. Fails if the address cannot be bound or the certificate is
  /// invalid. If `owner` is set, shares the socket of that bound but not yet
  /// started server. This server is then temporary: it closes each connection
  /// after one response, and `stop` waits for requests that have yet to arrive.
  [[nodiscard]] expected<std::uint16_t> bind(server* owner = nullptr);

  /// Reloads the certificate and key for new connections. On failure, keeps the
  /// current certificate.
  expected<void> reload_tls();

  /// Updates the limits and allowed origins for future requests. Thread safe.
  void set_rules(const client_limits& limits, allowed_origins origins);

  /// Starts the threads and serves clients. Call it after `bind`. `acceptors`
  /// has one element per I/O thread.
  void start(std::vector<std::shared_ptr<connection_acceptor>> acceptors);

  [[nodiscard]] std::size_t io_threads() const noexcept;

  /// Stops accepting connections. Open WebSockets are unaffected.
  void stop_accepting();

  /// Stops accepting, waits up to `grace` for connections to close, forcibly
  /// closes the rest (calling `on_closed`), and joins the threads.
  void stop(std::chrono::milliseconds grace);

  /// The counters, summed over all I/O threads. Thread safe.
  [[nodiscard]] server_counts counts() const;

  /// The io_context of one I/O thread, to pin actors to it. Exactly one thread
  /// runs it, so its handlers need no strand. It lives as long as the server.
  [[nodiscard]] boost::asio::io_context& context(std::size_t io_index);

private:
  struct impl;
  std::unique_ptr<impl> impl_;
};

} // namespace caucus::net
