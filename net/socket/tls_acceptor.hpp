// The TLS handshakes of one I/O thread.
#pragma once

#include "model/limits.hpp"
#include "net/admission/connection_gauge.hpp"
#include "net/socket/client_socket.hpp"
#include "net/socket/io_thread.hpp"
#include "net/socket/tls_keys.hpp"

#include <functional>
#include <list>
#include <memory>
#include <utility>

namespace caucus::net {

/// Performs TLS handshakes, and passes the established connections to a
/// callback. To stop idle clients from blocking others, a handshake is aborted
/// after limits::tls_handshake_timeout, and the oldest is aborted when
/// limits::tls_handshakes_max are pending. Runs on one I/O thread, and must be
/// destroyed before that `io_thread`.
class tls_acceptor {
public:
  using on_ready = std::function<void(client_socket, connection_slot)>;

  tls_acceptor(io_thread& io, const tls_keys& keys, on_ready ready)
    : io_(io), keys_(keys), ready_(std::move(ready)) {}

  void take(tcp_socket socket, connection_slot slot) {
    if (io_.stopping())
      return; // `socket` is closed when it is destroyed
    if (handshakes_.size() >= limits::tls_handshakes_max)
      handshakes_.front()->on_shutdown();
    const auto keys = keys_.get();
    auto newest = std::make_shared<handshake>(
      *this, client_socket{std::move(socket), keys.get()}, std::move(slot));
    handshakes_.push_back(newest);
    newest->start(std::prev(handshakes_.end()));
  }

  [[nodiscard]] std::size_t waiting() const noexcept {
    return handshakes_.size();
  }

private:
  class handshake;
  using handshake_list = std::list<std::shared_ptr<handshake>>;

  /// One handshake. The pending operation keeps this object alive.
  class handshake final : public timer_entry,
                          public monitored_connection,
                          public std::enable_shared_from_this<handshake> {
  public:
    handshake(tls_acceptor& acceptor, client_socket stream,
              connection_slot slot)
      : monitored_connection(acceptor.io_.monitor()), acceptor_(acceptor),
        stream_(std::move(stream)), slot_(std::move(slot)) {}

    void start(handshake_list::iterator position) {
      position_ = position;
      auto& io = acceptor_.io_;
      slot_.allow_eviction(false, io.make_closer(weak_from_this()));
      io.wheel().schedule(*this,
                          io.now() + in_ms(limits::tls_handshake_timeout));
      charge_buffers_to(slot_.ip_prefix());
      stream_.report_input_to(*this);
      stream_.async_handshake(
        [self = this->shared_from_this()](boost::system::error_code error,
                                          std::size_t) { self->end(error); });
    }

    void on_timer(mono_ms) override { on_shutdown(); }
    void on_drain() override { on_shutdown(); }
    void on_shutdown() override { end(asio::error::timed_out); }

  private:
    std::size_t buffered_bytes() const override { return 0; } // only OpenSSL's
    int descriptor() override { return stream_.descriptor(); }
    void drop_connection() override { on_shutdown(); }

    void end(boost::system::error_code error) {
      if (std::exchange(over_, true))
        return;
      auto self = this->shared_from_this();
      auto& io = acceptor_.io_;
      io.wheel().cancel(*this);
      stop_monitoring();
      stream_.stop_reporting();
      acceptor_.handshakes_.erase(position_);
      auto& counters = io.counters();
      (error ? counters.tls_failed : counters.tls_handshakes).add();
      if (!error)
        return acceptor_.ready_(std::move(stream_), std::move(slot_));
      stream_.cut();
      slot_ = {};
    }

    tls_acceptor& acceptor_;
    client_socket stream_;
    connection_slot slot_;
    handshake_list::iterator position_;
    bool over_ = false;
  };

  io_thread& io_;
  const tls_keys& keys_;
  on_ready ready_;
  handshake_list handshakes_; // the oldest first
};

} // namespace caucus::net
