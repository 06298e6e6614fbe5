// Reads and writes a client's socket, through OpenSSL if it has TLS.
#include "net/socket/client_socket.hpp"

#include "net/socket/tcp_progress.hpp"
#include "net/socket/tls_memory.hpp"

#include <boost/asio/error.hpp>
#include <boost/asio/post.hpp>
#include <netinet/tcp.h>
#include <openssl/err.h>
#include <openssl/ssl.h>

#include <algorithm>
#include <array>
#include <cerrno>

namespace caucus::net {

namespace {

int as_length(std::size_t size) {
  constexpr std::size_t max = 1 << 30;
  return static_cast<int>(std::min(size, max));
}

/// Maps a permanent failure of OpenSSL to an Asio error.
boost::system::error_code error_of(int why, int number) {
  if (why == SSL_ERROR_ZERO_RETURN)
    return asio::error::eof;
  if (why == SSL_ERROR_SYSCALL && number != 0)
    return {number, boost::system::system_category()};
  // Malformed data, no common TLS version, or a close without `close_notify`.
  return asio::error::connection_reset;
}

/// Builds the payload of the next TLS record. It must be deterministic, because
/// OpenSSL requires the same bytes when a write is retried.
asio::const_buffer record_of(const piece_list& all) {
  // The maximum TLS record payload (RFC 8446, section 5.1).
  constexpr std::size_t record_bytes_max = 16 * 1024;
  // Smaller buffers are merged, because each record adds about 30 bytes.
  constexpr std::size_t piece_bytes_min = 4096;
  // One buffer per thread. The next write overwrites its content.
  static thread_local std::array<char, record_bytes_max> scratch;

  const auto first = *all.begin();
  if (first.size() >= piece_bytes_min || all.end() - all.begin() < 2)
    return asio::buffer(first, record_bytes_max);
  return asio::buffer(scratch, asio::buffer_copy(asio::buffer(scratch), all));
}

} // namespace

std::string peer_address(const tcp_socket& socket) {
  boost::system::error_code error;
  const auto peer = socket.remote_endpoint(error);
  return error ? std::string{} : peer.address().to_string();
}

client_socket::client_socket(tcp_socket socket, ssl_ctx_st* keys)
  : socket_(std::move(socket)) {
  error_code ignored; // if the socket is closed, its first operation fails
  socket_.non_blocking(true, ignored);
  if (keys == nullptr)
    return;
  const auto before = tls_allocated_bytes();
  ssl_.reset(SSL_new(keys));
  if (!ssl_) { // out of memory; never fall back to plaintext
    cut();
    return;
  }
  // OpenSSL calls write(2), so the process must ignore SIGPIPE.
  SSL_set_fd(ssl_.get(), socket_.native_handle());
  SSL_set_accept_state(ssl_.get());
  tls_bytes_ = tls_allocated_bytes() - before;
}

void client_socket::free_ssl::operator()(ssl_st* pointer) const noexcept {
  SSL_free(pointer);
}

template <class Call>
client_socket::tls_step client_socket::step(Call call) noexcept {
  // After a close, the system may give the same descriptor to another socket.
  if (!socket_.is_open())
    return {asio::error::operation_aborted};
  ERR_clear_error(); // the error queue is per thread, not per connection
  errno = 0;
  const auto before = tls_allocated_bytes();
  const auto n = call(ssl_.get());
  tls_bytes_ += tls_allocated_bytes() - before;
  if (n > 0)
    return {{}, static_cast<std::size_t>(n)};
  const auto number = errno;
  switch (const auto why = SSL_get_error(ssl_.get(), n)) {
    case SSL_ERROR_WANT_READ: return {{}, 0, wants::read};
    case SSL_ERROR_WANT_WRITE: return {{}, 0, wants::write};
    default: return {error_of(why, number)};
  }
}

template <class Work>
void client_socket::run(Work work, any_handler handler, bool is_first) {
  const auto result = work();
  if (connection_ != nullptr)
    connection_->count_tls_memory(tls_bytes_);
  if (result.socket != wants::nothing)
    return socket_.async_wait(
      result.socket == wants::read ? tcp_socket::wait_read
                                   : tcp_socket::wait_write,
      [this, work, handler = std::move(handler)](error_code error) mutable {
        if (error)
          handler(error, 0);
        else
          run(work, std::move(handler), false);
      });
  if (!is_first)
    return handler(result.error, result.size);
  // Asio handlers must not run inside the initiating call.
  asio::post(socket_.get_executor(),
             [result, handler = std::move(handler)]() mutable {
               handler(result.error, result.size);
             });
}

void client_socket::async_handshake(any_handler handler) {
  const auto shake_hands = [this]() -> tls_step {
    const auto result = step([](SSL* ssl) { return SSL_do_handshake(ssl); });
    if (std::cmp_less_equal(tls_bytes_, limits::tls_handshake_bytes_max))
      return result;
    // Free it now, because other handshakes may run before the handler does.
    cut();
    ssl_.reset();
    tls_bytes_ = 0;
    return {asio::error::no_memory};
  };
  run(shake_hands, std::move(handler));
}

void client_socket::report_input() {
  if (connection_ == nullptr
      || unreported_bytes_ < limits::unmeasured_input_bytes_max)
    return;
  unreported_bytes_ = 0;
  connection_->update_charge();
}

void client_socket::read(asio::mutable_buffer into, any_handler handler) {
  if (socket_.is_open() && !meter_.try_charge_input())
    return read_later(into, std::move(handler));
  if (!ssl_)
    return socket_.async_read_some(into, std::move(handler));
  const auto read_record = [this, into]() -> tls_step {
    if (into.size() == 0)
      return {};
    return step([=](SSL* ssl) {
      return SSL_read(ssl, into.data(), as_length(into.size()));
    });
  };
  run(read_record, std::move(handler));
}

void client_socket::read_later(asio::mutable_buffer into, any_handler handler) {
  // While reading is paused, input accumulates in the kernel's buffers.
  if (connection_ != nullptr)
    connection_->measure_buffers();
  pause_ = std::make_unique<asio::steady_timer>(socket_.get_executor(),
                                                limits::uncharged_input_pause);
  pause_->async_wait(
    [this, into, handler = std::move(handler)](error_code error) mutable {
      if (error)
        handler(error, 0);
      else if (tcp_peer_has_closed(descriptor()))
        handler(asio::error::connection_reset, 0);
      else
        read(into, std::move(handler));
    });
}

client_socket::tls_step
client_socket::write_record(const piece_list& from) noexcept {
  const auto record = record_of(from);
  if (record.size() == 0)
    return {};
  return step([=](SSL* ssl) {
    return SSL_write(ssl, record.data(), as_length(record.size()));
  });
}

void client_socket::write(const piece_list& from, any_handler handler) {
  if (ssl_)
    run([this, from] { return write_record(from); }, std::move(handler));
  else
    socket_.async_write_some(from, std::move(handler));
}

std::size_t client_socket::write_now(const piece_list& from,
                                     error_code& error) {
  if (!ssl_)
    return socket_.write_some(from, error);
  const auto result = write_record(from);
  error
    = result.socket == wants::nothing ? result.error : asio::error::would_block;
  return result.size;
}

void client_socket::send_close_notify() noexcept {
  if (ssl_ && SSL_is_init_finished(ssl_.get()) == 1)
    (void)step([](SSL* ssl) { return SSL_shutdown(ssl); });
}

void client_socket::limit_unsent(int bytes) noexcept {
  // Ignore errors: without this option the socket only uses more memory.
  ::setsockopt(socket_.native_handle(), IPPROTO_TCP, TCP_NOTSENT_LOWAT, &bytes,
               sizeof bytes);
}

void client_socket::end_output() noexcept {
  send_close_notify();
  error_code ignored;
  socket_.shutdown(asio::socket_base::shutdown_send, ignored);
}

void client_socket::discard_backlog_on_close() noexcept {
  error_code ignored;
  if (tcp_buffer_bytes(descriptor()).output
      > limits::unmeasured_output_bytes_max)
    socket_.set_option(asio::socket_base::linger{true, 0}, ignored);
}

void client_socket::cut() noexcept {
  error_code ignored;
  socket_.close(ignored);
  pause_.reset();
}

std::uint64_t client_socket::bytes_taken() {
  return tcp_bytes_acked(socket_.native_handle());
}

} // namespace caucus::net
