// The code of socket_rig.hpp. It is slow to compile, so it has its own file.
// The tests that use it are in ws_connection_test.cpp and
// http_connection_test.cpp.
#include "tests/net/socket/socket_rig.hpp"

#include <boost/beast/core/buffers_to_string.hpp>

#include <cstdlib>

namespace caucus::net {

template class http_connection<test::memory_socket>;
template class ws_connection<test::memory_socket>;

} // namespace caucus::net

namespace caucus::net::test {

socket_rig::socket_rig(std::size_t fail_at, allowed_origins origins)
  : fails(fail_at), router(service, fake_files(), std::move(origins)),
    client_end(io.context()) {
  auto server_end = fail_at == 0 ? memory_socket{io.context()}
                                 : memory_socket{io.context(), fails};
  client_end.connect(server_end);
  if (!gauge.enter(1))
    std::abort();
  std::make_shared<http_connection<memory_socket>>(
    std::move(server_end), context, connection_slot{gauge})
    ->start();
}

socket_rig::~socket_rig() {
  io.shutdown();
  client_end.close();
  if (client)
    client->next_layer().close();
  run();
}

std::shared_ptr<connection_events> socket_rig::accept() {
  if (full)
    return nullptr;
  ++accepts;
  return owner;
}

void socket_rig::run() {
  io.context().restart();
  while (io.context().poll() != 0) {
  }
}

void socket_rig::advance(mono_ms ms) {
  now += ms;
  io.wheel().advance(now);
  run();
}

void socket_rig::send_raw(std::string_view bytes) {
  beast::error_code ignored;
  client_end.write_some(boost::asio::buffer(bytes.data(), bytes.size()),
                        ignored);
  run();
}

std::string socket_rig::received_raw() const {
  auto text = client_end.str();
  return {text.data(), text.size()};
}

void socket_rig::connect(std::string subprotocol) {
  client.emplace(std::move(client_end));
  client->set_option(beast::websocket::stream_base::decorator(
    [subprotocol](beast::websocket::request_type& request) {
      if (!subprotocol.empty())
        request.set(beast::http::field::sec_websocket_protocol, subprotocol);
    }));
  client->async_handshake("host", "/ws", [this](beast::error_code error) {
    handshake = error;
    if (!error)
      read();
  });
  run();
}

void socket_rig::read() {
  client->async_read(buffer, [this](beast::error_code error, std::size_t) {
    if (error) {
      client_error = error;
      return;
    }
    received.push_back(beast::buffers_to_string(buffer.data()));
    buffer.clear();
    read();
  });
}

void socket_rig::send(std::string text, bool last) {
  auto kept = std::make_shared<std::string>(std::move(text));
  client->async_write_some(last, boost::asio::buffer(*kept),
                           [kept](beast::error_code, std::size_t) {});
  run();
}

void socket_rig::say_goodbye() {
  client->async_close({1000}, [](beast::error_code) {});
  run();
}

} // namespace caucus::net::test
