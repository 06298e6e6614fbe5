// Tests writes to a client's socket.
#include "net/socket/client_socket.hpp"

#include <boost/asio/buffer.hpp>
#include <boost/asio/io_context.hpp>
#include <boost/asio/ip/tcp.hpp>
#include <doctest/doctest.h>

#include <optional>
#include <string>

namespace caucus::net::client_socket_test {
namespace {

/// The two ends of a connection on this machine.
struct connected {
  connected() {
    const asio::ip::tcp::endpoint any{asio::ip::address_v4::loopback(), 0};
    asio::ip::tcp::acceptor port{context, any};
    far.connect(port.local_endpoint());
    near.emplace(port.accept(context));
  }

  void write(const std::string& text) {
    near->async_write_some(asio::buffer(text), [this](auto why, std::size_t) {
      ++ended;
      error = why;
    });
  }

  asio::io_context context;
  std::optional<client_socket> near;
  tcp_socket far{context};
  int ended = 0;
  boost::system::error_code error;
};

} // namespace

TEST_CASE_FIXTURE(connected,
                  "only the first of two writes completes immediately") {
  near->end_next_write_at_once();
  write("a");
  CHECK(ended == 1);
  write("b");
  CHECK(ended == 1);
  context.run();
  CHECK(ended == 2);
  CHECK_FALSE(error);
}

TEST_CASE_FIXTURE(connected,
                  "a write that has to wait completes asynchronously") {
  const std::string much(1 << 20, 'a');
  while (!error)
    near->write_some(asio::buffer(much), error);
  REQUIRE(error == asio::error::would_block);
  near->end_next_write_at_once();
  write(much);
  CHECK(ended == 0);
  far.close(); // the peer closes with unread data
  context.run();
  CHECK(ended == 1);
  CHECK(error);
}

TEST_CASE_FIXTURE(connected, "a failed write completes asynchronously") {
  far.set_option(asio::socket_base::linger{true, 0});
  far.close(); // resets the connection
  char room = 0;
  near->async_read_some(asio::buffer(&room, 1),
                        [](auto why, std::size_t) { CHECK(why); });
  context.run();
  context.restart();
  near->end_next_write_at_once();
  write("a");
  CHECK(ended == 0);
  context.run();
  CHECK(ended == 1);
  CHECK(error);
}

} // namespace caucus::net::client_socket_test
