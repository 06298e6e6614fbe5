// Connects to a node as a WebSocket client.
#include "apps/caucus/ws_connection.hpp"

#include <boost/asio/connect.hpp>
#include <boost/asio/io_context.hpp>
#include <boost/asio/ip/tcp.hpp>
#include <boost/asio/ssl/host_name_verification.hpp>
#include <boost/asio/ssl/stream.hpp>
#include <boost/beast/core/flat_buffer.hpp>
#include <boost/beast/websocket.hpp>
#include <boost/beast/websocket/ssl.hpp>

#include <chrono>
#include <deque>
#include <type_traits>

namespace caucus::cli {

namespace {

namespace asio = boost::asio;
namespace beast = boost::beast;
namespace websocket = beast::websocket;
using asio::ip::tcp;
using boost::system::error_code;
using tcp_socket
  = asio::basic_stream_socket<tcp, asio::io_context::executor_type>;
using tls_socket = asio::ssl::stream<tcp_socket>;
using tcp_resolver
  = asio::ip::basic_resolver<tcp, asio::io_context::executor_type>;

constexpr std::size_t frame_bytes_max = 4 * 1024 * 1024; // sync pages are big
/// A node pings at least every 25 s, so a longer silence means a dead socket.
constexpr std::chrono::seconds idle_time{60};

/// `Layer`: tcp_socket or tls_socket.
template <class Layer>
class ws_connection final
  : public client_connection,
    public std::enable_shared_from_this<ws_connection<Layer>> {
public:
  static constexpr bool encrypted = std::is_same_v<Layer, tls_socket>;

  template <class... Tls>
  ws_connection(asio::io_context& io, connection_owner& owner, target where,
                Tls&... tls)
    : stream_(io.get_executor(), tls...), resolver_(io.get_executor()),
      owner_(&owner), where_(std::move(where)) {}

  void start() {
    resolver_.async_resolve(
      where_.host, where_.port,
      [self = this->shared_from_this()](error_code ec, const auto& found) {
        if (ec || self->ended_)
          return self->end("look-up", ec);
        asio::async_connect(self->socket(), found,
                            self->then("connect", &ws_connection::connected));
      });
  }

  void send(std::string command) override {
    waiting_.push_back(std::move(command));
    if (waiting_.size() == 1 && !ended_)
      write();
  }

  void close() override {
    if (!open_)
      return end("connect", asio::error::operation_aborted);
    stream_.async_close(websocket::close_code::normal,
                        [self = this->shared_from_this()](error_code) {
                          self->end({.code = 1000, .why = "closed"});
                        });
  }

  void cut() override {
    ended_ = true;
    open_ = false;
    resolver_.cancel();
    error_code ignored;
    socket().close(ignored);
  }

private:
  tcp_socket& socket() {
    if constexpr (encrypted)
      return stream_.next_layer().next_layer();
    else
      return stream_.next_layer();
  }

  /// Returns a handler that calls `step`, or closes the connection on an error.
  auto then(const char* doing, void (ws_connection::*step)()) {
    return [self = this->shared_from_this(), doing, step](error_code ec,
                                                          const auto&...) {
      if (ec || self->ended_)
        return self->end(doing, ec);
      ((*self).*step)();
    };
  }

  void connected() {
    socket().set_option(tcp::no_delay{true});
    if constexpr (encrypted) {
      auto& tls = stream_.next_layer();
      name_tls_peer(tls.native_handle(), where_.host);
      tls.set_verify_callback(asio::ssl::host_name_verification{where_.host});
      tls.async_handshake(asio::ssl::stream_base::client,
                          then("TLS", &ws_connection::upgrade));
    } else {
      upgrade();
    }
  }

  void upgrade() {
    stream_.auto_fragment(false);
    stream_.read_message_max(frame_bytes_max);
    stream_.set_option(
      websocket::stream_base::timeout{.handshake_timeout = idle_time,
                                      .idle_timeout = idle_time,
                                      .keep_alive_pings = true});
    stream_.set_option(
      websocket::stream_base::decorator([](websocket::request_type& request) {
        request.set(beast::http::field::sec_websocket_protocol,
                    "caucus.v1.json");
        request.set(beast::http::field::user_agent, "caucus chat");
      }));
    stream_.async_handshake(authority(where_), where_.base + "/ws",
                            then("upgrade", &ws_connection::upgraded));
  }

  void upgraded() {
    open_ = true;
    owner_->on_open();
    read();
  }

  void read() {
    stream_.async_read(
      buffer_, [self = this->shared_from_this()](error_code ec, std::size_t) {
        if (ec || self->ended_)
          return self->end(self->how(ec));
        auto bytes = self->buffer_.cdata();
        self->owner_->on_frame(
          {static_cast<const char*>(bytes.data()), bytes.size()});
        self->buffer_.consume(self->buffer_.size());
        if (!self->ended_)
          self->read();
      });
  }

  void write() {
    stream_.async_write(
      asio::buffer(waiting_.front()),
      [self = this->shared_from_this()](error_code ec, std::size_t) {
        if (ec || self->ended_)
          return; // `read` reports the error
        self->waiting_.pop_front();
        if (!self->waiting_.empty())
          self->write();
      });
  }

  closing how(error_code ec) {
    if (ec != websocket::error::closed)
      return {.why = ec.message()};
    auto reason = stream_.reason();
    return {.code = reason.code,
            .why = "closed with " + std::to_string(reason.code) + ' '
                   + std::string{reason.reason.data(), reason.reason.size()}};
  }

  void end(const char* doing, error_code ec) {
    end({.why = doing + (": " + ec.message())});
  }

  void end(const closing& reason) {
    if (ended_)
      return;
    ended_ = true;
    open_ = false;
    owner_->on_closed(reason);
  }

  websocket::stream<Layer> stream_;
  tcp_resolver resolver_;
  beast::flat_buffer buffer_;
  connection_owner* owner_;
  target where_;
  std::deque<std::string> waiting_; // the first one is being written
  bool open_ = false;
  bool ended_ = false;
};

} // namespace

std::shared_ptr<client_connection> open_connection(asio::io_context& io,
                                                   connection_owner& owner,
                                                   const target& where,
                                                   const std::string& ca_file) {
  const auto begin = [](auto made) {
    made->start();
    return made;
  };
  if (!where.tls)
    return begin(std::make_shared<ws_connection<tcp_socket>>(io, owner, where));
  // OpenSSL counts references: the stream keeps the context alive.
  const auto tls = make_client_tls(ca_file);
  return begin(
    std::make_shared<ws_connection<tls_socket>>(io, owner, where, *tls));
}

} // namespace caucus::cli
