// Lets the server start HTTP connections without including Beast's
// slow-to-compile HTTP headers.
#pragma once

#include "net/admission/address_guard.hpp"
#include "net/admission/connection_gauge.hpp"
#include "net/connection/connection_events.hpp"
#include "net/http/http_router.hpp"
#include "net/socket/client_socket.hpp"
#include "net/socket/io_thread.hpp"

namespace caucus::net {

/// State shared by all HTTP connections of an I/O thread. Must outlive them.
struct http_context {
  const http_router& router;
  io_thread& io;
  connection_acceptor& acceptor;
  address_guard& guard;
  bool is_https = false; // also true if a reverse proxy terminates TLS
};

/// Serves HTTP requests on this connection until it closes.
void serve_http(client_socket socket, http_context& context,
                connection_slot slot);

} // namespace caucus::net
