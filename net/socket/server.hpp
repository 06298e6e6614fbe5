// The client port. `apps/caucusd/` starts and stops it through this header,
// which includes nothing of Boost.
#pragma once

#include "model/limits.hpp"
#include "net/admission/address_guard.hpp"
#include "net/http/allowed_origins.hpp"
#include "net/http/http_service.hpp"
#include "net/session/session_events.hpp"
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
  /// Open connections. Further ones get HTTP 503 and are closed.
  std::size_t connections_max = limits::connections_max;
  /// If no certificate is named, clients use plain HTTP and WebSocket.
  tls_files tls{};
  client_limits limits{};
  address_rules addresses{};
  allowed_origins origins{};
  /// People reach the node by HTTPS, perhaps through a proxy.
  bool has_https_url = false;
  /// The size of the `buffer_budget`.
  std::size_t buffered_bytes_max = SIZE_MAX;
};

/// Owns the listener, its I/O threads and every client socket.
///
/// Call in this order: the constructor (creates the io_contexts), `bind`, pin
/// actors to the io_contexts, `start`, `stop_accepting`, let the owners close
/// their sessions, `stop` (joins all threads). The destructor then destroys the
/// io_contexts and the handlers that are still queued there. By then
/// `service` must have answered every request.
///
/// Thread: only the main thread may call it, except `counts` and `set_rules`.
class server {
public:
  server(server_options options, http_service& service, static_files files);
  server(const server&) = delete;
  server& operator=(const server&) = delete;
  ~server();

  /// Opens the port and returns its number. Clients may connect from now on,
  /// but wait until `start`. Returns an error if the port is in use, the
  /// address does not exist, the permission is missing, or the certificate
  /// cannot be used. With `owner`, shares the port of that server, which has
  /// not started yet.
  [[nodiscard]] expected<std::uint16_t> bind(server* owner = nullptr);

  /// Reads the certificate and key files again, for new connections. If they
  /// cannot be used, returns one line for people and keeps the old ones.
  [[nodiscard]] std::string reload_tls();

  /// Replaces these two options, for the requests from now on. Any thread.
  void set_rules(const client_limits& limits, allowed_origins origins);

  /// Starts the threads and serves clients. Call it after `bind`. `acceptors`
  /// has one element per I/O thread.
  void start(std::vector<std::shared_ptr<session_acceptor>> acceptors);

  [[nodiscard]] std::size_t io_threads() const noexcept;

  /// Refuses new connections from now on. Open sessions continue.
  void stop_accepting();

  /// Stops accepting, waits up to `grace` for the last connection to end, cuts
  /// those that are left (their `on_closed` is called), and joins the threads.
  void stop(std::chrono::milliseconds grace);

  /// Sums over all threads. Any thread may call it.
  [[nodiscard]] server_counts counts() const;

  /// The io_context of one I/O thread, to pin actors to it. Exactly one thread
  /// runs it, so its handlers need no strand. It lives as long as the server.
  [[nodiscard]] boost::asio::io_context& context(std::size_t io_index);

private:
  struct impl;
  std::unique_ptr<impl> impl_;
};

} // namespace caucus::net
