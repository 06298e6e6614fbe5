// Spawns a connection actor for each new socket.
#include "actors/connection/connection.hpp"
#include "actors/messages/type_ids.hpp"
#include "actors/services/messaging.hpp"

namespace caucus {

namespace {

/// Passes the events of one socket to its connection actor.
class socket_bridge : public net::connection_events {
public:
  socket_bridge(io_unit& unit,
                std::shared_ptr<const connection_services> services)
    : unit_(unit), services_(std::move(services)) {}

  void on_open(std::shared_ptr<net::frame_sink> out) override {
    connection_ = spawn_connection(unit_, std::move(services_), std::move(out));
  }

  void on_message(std::string_view text) override {
    caf::anon_send(connection_, frame_in{std::string{text}});
  }

  void on_closed(net::close_code) override {
    if (connection_)
      caf::anon_send(connection_, socket_closed{});
    connection_ = nullptr;
  }

private:
  io_unit& unit_;
  std::shared_ptr<const connection_services> services_; // until on_open
  connection_actor connection_;
};

} // namespace

std::shared_ptr<net::connection_events> connection_spawner::accept() {
  return std::make_shared<socket_bridge>(unit_, services_);
}

} // namespace caucus
