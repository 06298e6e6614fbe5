// Adapts one chat server's protocol to the room benchmark.
#pragma once

#include "apps/caucus/load/lean_connection.hpp"

#include <cstdint>
#include <memory>
#include <string>
#include <string_view>

namespace caucus::bench {

/// The callbacks through which a protocol adapter (`dialect`) sends data and
/// reports events. Connections are numbered from 0.
class room_events {
public:
  virtual ~room_events() = default;
  virtual void send(std::size_t connection, std::string words) = 0;
  /// A connection has joined the room and will receive its messages.
  virtual void on_joined() = 0;
  /// The connection has received message `number`.
  virtual void on_message(std::size_t connection, std::uint64_t number) = 0;
  /// The server has acknowledged message `number`.
  virtual void on_acknowledged(std::uint64_t number) = 0;
  /// The server has reported an error. This ends the run.
  virtual void on_error(std::string_view words) = 0;
};

/// A protocol adapter. Each run creates one instance.
class dialect {
public:
  virtual ~dialect() = default;

  [[nodiscard]] virtual cli::dialing how() const = 0;

  /// Called before any connection is opened. May block, and may throw.
  virtual void prepare(const cli::target&, std::size_t) {}

  /// Called when a socket opens. Sends the commands that join the room.
  virtual void open(std::size_t connection, room_events& room) = 0;

  /// Called when all connections have joined. Returns true if it starts an
  /// extra setup step, which must end with one more `on_joined` call.
  virtual bool gathered(room_events&) { return false; }

  virtual void read(std::size_t connection, std::string_view frame,
                    room_events& room)
    = 0;

  /// Returns the text that sends message `number`, with `padding` in its body.
  [[nodiscard]] virtual std::string message(std::uint64_t number,
                                            const std::string& padding)
    = 0;
};

/// Finds a protocol adapter by the value of --dialect. Returns null if there is
/// none.
[[nodiscard]] std::unique_ptr<dialect> dialect_of(std::string_view name);

} // namespace caucus::bench
