// A client's TCP connection, with or without TLS. One class for both, because
// the compiler needs half a minute for the sessions of each stream type.
//
// Asio's own TLS stream keeps 70 KB of buffers per connection, even when idle.
// Here OpenSSL reads and writes the socket itself and frees its buffers between
// messages. Asio only waits until the socket is ready.
#pragma once

#include "net/socket/input_meter.hpp"

#include <boost/asio/buffer.hpp>
#include <boost/asio/io_context.hpp>
#include <boost/asio/ip/tcp.hpp>
#include <boost/asio/steady_timer.hpp>
#include <boost/beast/websocket/teardown.hpp>

#include <array>
#include <concepts>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <string>
#include <utility>

struct ssl_st;
struct ssl_ctx_st;

namespace caucus::net {

namespace asio = boost::asio;

/// Has no type-erased executor: smaller, and no virtual call for each handler.
using tcp_socket
  = asio::basic_stream_socket<asio::ip::tcp, asio::io_context::executor_type>;

/// The IP address of the other end. Empty if the connection has ended.
[[nodiscard]] std::string peer_address(const tcp_socket& socket);

/// The first `Max` non-empty buffers of a sequence. Beast has dozens of
/// sequence types. Converting them to this one lets the socket's code compile
/// only once.
template <class Buffer, std::size_t Max>
class buffer_list {
public:
  using value_type = Buffer;
  using const_iterator = const Buffer*;

  template <class Buffers>
  explicit buffer_list(const Buffers& all) {
    const auto end = asio::buffer_sequence_end(all);
    for (auto i = asio::buffer_sequence_begin(all); i != end && size_ < Max;
         ++i)
      if (const Buffer one{*i}; one.size() != 0)
        buffers_[size_++] = one;
  }

  [[nodiscard]] const_iterator begin() const { return buffers_.data(); }
  [[nodiscard]] const_iterator end() const { return begin() + size_; }

private:
  std::array<Buffer, Max> buffers_;
  std::size_t size_ = 0;
};

using piece_list = buffer_list<asio::const_buffer, 16>;

/// Calls a handler of any type, once. Asio's code for a pending operation is
/// then compiled once for all of them.
class any_handler {
public:
  using error_code = boost::system::error_code;

  template <class Handler>
  requires(!std::same_as<Handler, any_handler>) any_handler(Handler handler)
    : held_(std::make_unique<holder<Handler>>(std::move(handler))) {}

  void operator()(error_code error, std::size_t size) {
    const auto held = std::move(held_);
    held->call(error, size);
  }

private:
  struct callable {
    virtual ~callable() = default;
    virtual void call(error_code error, std::size_t size) = 0;
  };

  template <class Handler>
  struct holder final : callable {
    explicit holder(Handler handler) : handler_(std::move(handler)) {}
    void call(error_code error, std::size_t size) override {
      std::move(handler_)(error, size);
    }
    Handler handler_;
  };

  std::unique_ptr<callable> held_;
};

/// The server's end of a connection: an AsyncStream. At most one read and one
/// write at a time. Move it only while no operation is pending.
///
/// Thread: the I/O thread's.
class client_socket {
public:
  using executor_type = tcp_socket::executor_type;
  using error_code = boost::system::error_code;

  /// With `keys`, the connection uses TLS and begins with `async_handshake`.
  explicit client_socket(tcp_socket socket, ssl_ctx_st* keys = nullptr);

  [[nodiscard]] executor_type get_executor() noexcept {
    return socket_.get_executor();
  }
  [[nodiscard]] std::string address() const { return peer_address(socket_); }

  [[nodiscard]] input_meter& meter() noexcept { return meter_; }

  [[nodiscard]] int descriptor() { return socket_.native_handle(); }

  /// Beast reads many times before it calls the session back, so the socket
  /// keeps the charge of `session` up to date meanwhile.
  void report_input_to(monitored_connection& session) noexcept {
    session_ = &session;
  }

  /// Grows while the client still reads. Costs a system call.
  [[nodiscard]] std::uint64_t bytes_taken();

  /// The handler of each operation is `void(error_code, std::size_t)`.
  void async_handshake(any_handler handler);

  // `handler` is a reference here, because Asio takes the buffers from the same
  // object. If that moved first, they would be empty.
  template <class Buffers, class Handler>
  void async_read_some(const Buffers& into, Handler&& handler) {
    report_input();
    const auto room = *buffer_list<asio::mutable_buffer, 1>{into}.begin();
    auto counted = [this, then = std::forward<Handler>(handler)](
                     error_code error, std::size_t size) mutable {
      if (size != 0) { // an aborted read may outlive the socket
        meter_.add(size);
        unreported_bytes_ += size;
      }
      std::move(then)(error, size);
    };
    if (ssl_ || !meter_.try_pay())
      read(room, std::move(counted));
    else // an idle client waits here, so there must be no second allocation
      socket_.async_read_some(room, std::move(counted));
  }

  template <class Buffers, class Handler>
  void async_write_some(const Buffers& from, Handler&& handler) {
    const piece_list pieces{from};
    if (std::exchange(at_once_, false)) {
      error_code error;
      const auto size = write_now(pieces, error);
      if (!error) {
        auto last = std::forward<Handler>(handler);
        return std::move(last)(error, size);
      }
    }
    // Repeats a failed write and reports its error as usual.
    write(pieces, std::forward<Handler>(handler));
  }

  /// Does not block: fails if the socket has no room.
  template <class Buffers>
  std::size_t write_some(const Buffers& from, error_code& error) {
    return write_now(piece_list{from}, error);
  }

  // Beast requires these functions, but never calls them.
  template <class Buffers>
  std::size_t write_some(const Buffers&);
  template <class Buffers>
  std::size_t read_some(const Buffers&, error_code& = boost::throws());

  /// If the socket takes the next write at once, its handler runs inside the
  /// call that starts the write. So the caller must do nothing after that call.
  /// For one write only: else a client that sends many pings could nest calls.
  ///
  /// Asio queues the handler of every other write. In a fan-out to a thousand
  /// sockets, this was a fifth of the cost of each write (5.0 us with it, 3.9
  /// us without).
  void end_next_write_at_once() noexcept { at_once_ = true; }

  /// Without it, the kernel takes megabytes for a client that does not read.
  void limit_unsent(int bytes) noexcept;

  /// Closes the sending direction. With TLS, says so to the client first.
  void end_output() noexcept;

  /// If much output is unsent, the close will reset the connection. Otherwise
  /// the kernel would keep that output for minutes, outside of any budget.
  void discard_backlog_on_close() noexcept;

  /// Closes both directions at once and aborts pending operations.
  void cut() noexcept;

  /// Beast calls this after the close frames.
  template <class Handler>
  friend void async_teardown(boost::beast::role_type role,
                             client_socket& stream, Handler&& handler) {
    stream.say_goodbye();
    stream.discard_backlog_on_close();
    boost::beast::websocket::async_teardown(role, stream.socket_,
                                            std::forward<Handler>(handler));
  }
  friend void beast_close_socket(client_socket& stream) { stream.cut(); }

private:
  /// The state of the socket that OpenSSL needs before the next call.
  enum class wants : std::uint8_t { nothing, read, write };

  /// The result of one OpenSSL call.
  struct tls_step {
    error_code error{};
    std::size_t size = 0;
    wants socket = wants::nothing;
  };

  struct free_ssl {
    void operator()(ssl_st* pointer) const noexcept;
  };

  template <class Call>
  tls_step step(Call call) noexcept;
  tls_step write_record(const piece_list& from) noexcept;

  /// Calls OpenSSL until it has nothing to wait for.
  template <class Work>
  void run(Work work, any_handler handler, bool is_first = true);

  void report_input();
  void read(asio::mutable_buffer into, any_handler handler);
  void read_later(asio::mutable_buffer into, any_handler handler);
  void write(const piece_list& from, any_handler handler);
  std::size_t write_now(const piece_list& from, error_code& error);
  void say_goodbye() noexcept;

  tcp_socket socket_;
  std::unique_ptr<ssl_st, free_ssl> ssl_; // null: no TLS
  input_meter meter_;
  std::unique_ptr<asio::steady_timer> pause_; // null until a read must wait
  monitored_connection* session_ = nullptr;
  std::size_t unreported_bytes_ = 0;
  bool at_once_ = false;
};

} // namespace caucus::net
