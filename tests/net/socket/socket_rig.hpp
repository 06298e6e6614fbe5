// Connects a server socket to a client in memory. Both use one io_context, so
// the test controls each step.
#pragma once

#include "net/socket/http_connection.ipp"
#include "tests/net/http/fake_service.hpp"

#include <boost/beast/_experimental/test/stream.hpp>
#include <boost/beast/core/flat_buffer.hpp>
#include <boost/beast/websocket/stream.hpp>

#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace caucus::net::test {

namespace beast = boost::beast;

/// Records the events of a connection. `greet` may send frames when the
/// connection opens.
class recorder final : public connection_events {
public:
  void on_open(std::shared_ptr<frame_sink> where) override {
    ++opened;
    out = std::move(where);
    if (greet)
      greet(*out);
  }
  void on_message(std::string_view text) override {
    messages.emplace_back(text);
    if (reply)
      reply(*out, text);
  }
  void on_closed(close_code why) override {
    ++closed;
    code = why;
    out.reset();
  }

  int opened = 0;
  int closed = 0;
  close_code code = close_code::normal;
  std::vector<std::string> messages;
  std::shared_ptr<frame_sink> out;
  std::function<void(frame_sink&)> greet;
  std::function<void(frame_sink&, std::string_view)> reply;
};

inline outgoing control(std::string text) {
  return {std::make_shared<const std::string>(std::move(text)),
          traffic::control,
          {},
          {}};
}

inline outgoing message(std::uint64_t seq, std::size_t size) {
  return {std::make_shared<const std::string>(size, '1'), traffic::message,
          conv_id{"g:1"}, message_seq{seq}};
}

/// A `client_socket` in memory.
class memory_socket : public beast::test::stream {
public:
  using beast::test::stream::stream;

  std::string address() const { return "test"; }
  [[nodiscard]] static std::uint16_t local_port() { return 0; }
  std::uint64_t bytes_taken() { return 0; }
  input_meter& meter() { return meter_; }
  void end_next_write_at_once() {}
  void limit_unsent(int) {}
  int descriptor() { return -1; }
  void report_input_to(monitored_connection&) {}
  void discard_backlog_on_close() {}
  void end_output() { close(); }
  void cut() { close(); }

  template <class Handler>
  friend void async_teardown(beast::role_type role, memory_socket& socket,
                             Handler&& handler) {
    async_teardown(role, static_cast<beast::test::stream&>(socket),
                   std::forward<Handler>(handler));
  }

private:
  input_meter meter_;
};

class socket_rig : public connection_acceptor {
public:
  using stream = beast::test::stream;

  /// Makes I/O operation number `fail_at` on the server's socket fail. With 0,
  /// none fails.
  explicit socket_rig(std::size_t fail_at = 0, allowed_origins origins = {});
  ~socket_rig() override;

  std::shared_ptr<connection_events> accept() override;

  /// Runs ready handlers until none is left.
  void run();

  /// Moves the I/O thread's clock forward.
  void advance(mono_ms ms);

  void send_raw(std::string_view bytes);

  /// Everything that the server has written so far, as HTTP text.
  [[nodiscard]] std::string received_raw() const;

  /// Upgrades to a WebSocket. From then on, messages go to `received`.
  void connect(std::string subprotocol = {});

  /// Sends one message, or only a part of it if `last` is false.
  void send(std::string text, bool last = true);

  void say_goodbye();

  io_thread io{1, 0};
  mono_ms now = 0;
  beast::test::fail_count fails;
  fake_service service;
  http_router router;
  address_guard guard{{}, {}};
  http_context context{router, io, *this, guard};
  connection_gauge gauge;
  std::shared_ptr<recorder> owner = std::make_shared<recorder>();
  int accepts = 0;
  bool full = false;

  stream client_end;
  std::optional<beast::websocket::stream<stream>> client;
  beast::flat_buffer buffer;
  std::optional<beast::error_code> handshake;
  beast::error_code client_error;
  std::vector<std::string> received;

private:
  void read();
};

} // namespace caucus::net::test

// Instantiated once, in socket_rig_test.cpp, because compiling these templates
// takes a minute.
namespace caucus::net {

extern template class http_connection<test::memory_socket>;
extern template class ws_connection<test::memory_socket>;

} // namespace caucus::net
