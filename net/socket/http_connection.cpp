// Instantiates `http_connection` and `ws_connection` for real sockets. They
// share one file, because Beast's headers alone take six seconds to compile.
#include "net/socket/http_connection.ipp"

namespace caucus::net {

void serve_http(client_socket socket, http_context& context,
                connection_slot slot) {
  std::make_shared<http_connection<client_socket>>(std::move(socket), context,
                                                   std::move(slot))
    ->start();
}

} // namespace caucus::net
