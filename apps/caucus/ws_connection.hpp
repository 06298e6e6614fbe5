// Connects to a node as a WebSocket client. Needs no Boost header.
#pragma once

#include "apps/caucus/target.hpp"

#include <cstdint>
#include <memory>
#include <string>
#include <string_view>

namespace boost::asio {
class io_context;
} // namespace boost::asio

namespace caucus::cli {

/// One WebSocket to the node. Use it only on the event loop's thread.
class client_connection {
public:
  virtual ~client_connection() = default;

  /// Queues one command (a JSON object). Call it after `on_open`.
  virtual void send(std::string command) = 0;

  /// Sends a close frame. `on_closed` follows, perhaps during this call.
  virtual void close() = 0;

  /// Closes the socket immediately, without a close frame or further callbacks.
  virtual void cut() = 0;
};

/// Why a connection closed.
struct closing {
  std::uint16_t code = 1006; // 1006 if no close frame was received
  std::string why{};         // one line for the user
};

/// Receives a connection's events on the event loop's thread. The owner must
/// stay alive until the loop ends or it calls `cut`.
class connection_owner {
public:
  virtual ~connection_owner() = default;

  virtual void on_open() = 0;
  /// `frame` is valid only during the call.
  virtual void on_frame(std::string_view frame) = 0;
  /// The final callback. It is also called if the connection never opened.
  virtual void on_closed(const closing& how) = 0;
};

/// Starts to connect. `on_open` or `on_closed` follows, but never during this
/// call. A socket that is silent for a minute counts as dead. `ca_file`: see
/// make_client_tls.
[[nodiscard]] std::shared_ptr<client_connection>
open_connection(boost::asio::io_context& io, connection_owner& owner,
                const target& where, const std::string& ca_file);

} // namespace caucus::cli
