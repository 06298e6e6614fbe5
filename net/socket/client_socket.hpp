// A client's TCP connection, with or without TLS. One class handles both,
// because each additional stream type adds half a minute of compile time.
//
// Asio's TLS stream keeps 70 KB of buffers per connection, even when idle. Here
// OpenSSL accesses the socket directly and frees its buffers between messages.
// Asio only waits for socket readiness.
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

/// Uses a concrete executor type, which saves memory and a virtual call per
/// handler.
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

/// A type-erased, one-shot completion handler. Avoids instantiating Asio's
/// operations for every handler type.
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

/// The server side of a connection, as an Asio AsyncStream. Allows one pending
/// read and one pending write, and must not be moved while either is pending.
/// Use it only on its I/O thread.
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

  /// 0 if the socket is closed.
  [[nodiscard]] std::uint16_t local_port() const {
    boost::system::error_code ignored;
    return socket_.local_endpoint(ignored).port();
  }

  [[nodiscard]] input_meter& meter() noexcept { return meter_; }

  [[nodiscard]] int descriptor() { return socket_.native_handle(); }

  /// Makes the socket update the buffer usage of `connection`
  /// as input arrives, because Beast may read many times before it invokes the
  /// session's handler.
  void report_input_to(monitored_connection& connection) noexcept {
    connection_ = &connection;
  }
  void stop_reporting() noexcept { connection_ = nullptr; }

  /// Total bytes that the client has acknowledged over TCP. Makes a system
  /// call.
  [[nodiscard]] std::uint64_t bytes_taken();

  /// The handler of each operation is `void(error_code, std::size_t)`.
  void async_handshake(any_handler handler);

  // Takes `handler` by reference, because in Asio's composed operations it also
  // owns the buffers. Moving it first would leave `into` empty.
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
    if (ssl_ || !meter_.try_charge_input())
      read(room, std::move(counted));
    // A plain TCP read bypasses `any_handler`, which would cost an extra
    // allocation for every idle connection.
    else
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
    // The asynchronous write also retries a failed immediate write, and passes
    // any error to the handler.
    write(pieces, std::forward<Handler>(handler));
  }

  /// Non-blocking. Fails if the send buffer is full.
  template <class Buffers>
  std::size_t write_some(const Buffers& from, error_code& error) {
    return write_now(piece_list{from}, error);
  }

  // Beast requires these functions, but never calls them.
  template <class Buffers>
  std::size_t write_some(const Buffers&);
  template <class Buffers>
  std::size_t read_some(const Buffers&, error_code& = boost::throws());

  /// Lets the next write complete inline: if the socket accepts the data
  /// immediately, the handler runs inside the initiating call, so that call
  /// must be the caller's last action. Applies to one write only, because a
  /// ping flood could otherwise cause unbounded recursion.
  ///
  /// Bypassing Asio's handler queue reduced the cost per write from 5.0 us to
  /// 3.9 us in a fan-out to a thousand sockets.
  void end_next_write_at_once() noexcept { at_once_ = true; }

  /// Sets TCP_NOTSENT_LOWAT. Otherwise the kernel buffers megabytes for a
  /// client that does not read.
  void limit_unsent(int bytes) noexcept;

  /// Shuts down the sending side, after sending `close_notify` if TLS is used.
  void end_output() noexcept;

  /// If much output is unsent, the close will reset the connection. Otherwise
  /// the kernel would keep that output for minutes, outside of the node's
  /// memory limits.
  void discard_backlog_on_close() noexcept;

  /// Closes both directions at once and aborts pending operations.
  void cut() noexcept;

  /// Beast calls this after the close frames.
  template <class Handler>
  friend void async_teardown(boost::beast::role_type role,
                             client_socket& stream, Handler&& handler) {
    stream.send_close_notify();
    stream.discard_backlog_on_close();
    boost::beast::websocket::async_teardown(role, stream.socket_,
                                            std::forward<Handler>(handler));
  }
  friend void beast_close_socket(client_socket& stream) { stream.cut(); }

private:
  /// The socket readiness that OpenSSL needs before the call can be retried.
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

  /// Retries an OpenSSL call on socket readiness until it completes or fails.
  template <class Work>
  void run(Work work, any_handler handler, bool is_first = true);

  void report_input();
  void read(asio::mutable_buffer into, any_handler handler);
  void read_later(asio::mutable_buffer into, any_handler handler);
  void write(const piece_list& from, any_handler handler);
  std::size_t write_now(const piece_list& from, error_code& error);
  void send_close_notify() noexcept;

  tcp_socket socket_;
  std::unique_ptr<ssl_st, free_ssl> ssl_; // null: no TLS
  std::ptrdiff_t tls_bytes_ = 0;          // what OpenSSL holds for `ssl_`
  input_meter meter_;
  std::unique_ptr<asio::steady_timer> pause_; // null until reads are throttled
  monitored_connection* connection_ = nullptr;
  std::size_t unreported_bytes_ = 0;
  bool at_once_ = false;
};

} // namespace caucus::net
