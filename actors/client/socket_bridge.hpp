// Passes a socket's events to its connection actor.
#pragma once

#include "actors/client/connection.hpp"
#include "actors/type_ids.hpp"
#include "net/session_events.hpp"

namespace caucus {

/// Passes the events of one socket to its connection actor.
class socket_bridge : public net::session_events {
public:
  socket_bridge(io_unit& unit, std::shared_ptr<const connection_world> world)
    : unit_(unit), world_(std::move(world)) {}

  void on_open(std::shared_ptr<net::outbox> out) override {
    conn_ = spawn_connection(unit_, std::move(world_), std::move(out));
  }

  void on_message(std::string_view text) override {
    caf::anon_send(conn_, frame_in{std::string{text}});
  }

  void on_closed(net::close_code) override {
    if (conn_)
      caf::anon_send(conn_, socket_closed{});
    conn_ = nullptr;
  }

private:
  io_unit& unit_;
  std::shared_ptr<const connection_world> world_; // until on_open
  connection_actor conn_;
};

/// Makes a connection actor for each new WebSocket of one I/O thread.
///
/// Thread: the I/O thread. Lives as long as the thread's `io_unit`.
class connection_spawner : public net::session_acceptor {
public:
  connection_spawner(io_unit& unit,
                     std::shared_ptr<const connection_world> world)
    : unit_(unit), world_(std::move(world)) {}

  std::shared_ptr<net::session_events> accept() override {
    return std::make_shared<socket_bridge>(unit_, world_);
  }

private:
  io_unit& unit_;
  std::shared_ptr<const connection_world> world_;
};

} // namespace caucus
