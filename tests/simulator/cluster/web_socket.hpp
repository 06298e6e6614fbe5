// Both ends of a client's connection. Stands in for `ws_connection`, and uses
// its write queue, timeouts and stall detection.
#pragma once

#include "net/connection/connection_events.hpp"
#include "net/socket/connection_timer.hpp"
#include "net/socket/stall_detector.hpp"
#include "net/socket/write_queue.hpp"
#include "tests/simulator/cluster/process.hpp"

#include <deque>

namespace caucus::simulator {

/// Events refer to a socket, so it must live until the run ends.
class web_socket final : public client_socket,
                         public net::frame_sink,
                         public std::enable_shared_from_this<web_socket> {
public:
  web_socket(event_loop& loop, process& server,
             const net::stall_detector& stalls, std::string name,
             socket_events client);

  void open(net::connection_acceptor& acceptor);
  [[nodiscard]] bool is_open() const { return is_client_open_; }
  [[nodiscard]] const std::string& name() const { return name_; }

  /// Loses the data in flight. Each end notices within `delay`.
  void cut(micros delay);
  void stop_reading(micros duration) { reads_from_ = loop_.now() + duration; }

  // The client's end.
  void send(std::string frame) override;
  void close() override;

  // The server's end.
  void push(const net::outgoing& outgoing) override;
  void close(net::close_code code) override;
  void identified(std::chrono::milliseconds left) override;
  void set_read_limit(std::uint64_t messages) override;
  [[nodiscard]] bool may_be_abandoned() const override;
  [[nodiscard]] std::uint32_t recent_stall() const override;
  [[nodiscard]] std::size_t waiting_bytes() const noexcept override {
    return queue_.waiting_bytes();
  }

private:
  void to_server(action arrive);
  void to_client(action arrive);
  void read();
  void write_soon();
  void write();
  void check_timeouts();
  void finish(net::close_code code);
  void notify_client(int code);

  event_loop& loop_;
  process& server_;
  const net::stall_detector& stalls_;
  std::string name_;
  socket_events client_;
  micros latency_;
  micros reads_from_ = 0;
  micros last_arrival_ = 0; // at the client
  bool is_client_open_ = true;
  bool is_cut_ = false;

  std::shared_ptr<net::connection_events> owner_; // null once closed
  net::connection_timer timer_;
  net::write_queue queue_;
  std::multimap<shared_bytes, micros> queued_at_; // never iterated
  std::deque<std::string> unread_;
  std::uint64_t messages_read_ = 0;
  std::uint64_t read_limit_ = UINT64_MAX;
  std::uint64_t writes_ = 0;
  std::optional<net::close_code> closing_;
};

} // namespace caucus::simulator
