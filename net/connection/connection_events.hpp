// Callbacks from a WebSocket connection to its owner.
#pragma once

#include "net/connection/frame_sink.hpp"
#include "net/protocol/close_code.hpp"

#include <memory>
#include <string_view>

namespace caucus::net {

/// The owner of one WebSocket connection. All callbacks run on the socket's I/O
/// thread. The connection keeps its owner alive until `on_closed` returns.
class connection_events {
public:
  virtual ~connection_events() = default;

  /// Called when the connection opens. Release `out` in `on_closed`, after
  /// which its methods do nothing.
  virtual void on_open(std::shared_ptr<frame_sink> out) = 0;

  /// One complete message of at most `limits::frame_bytes_max` bytes: UTF-8, or
  /// CBOR (`is_cbor_frame`). The view is valid only during the call.
  virtual void on_message(std::string_view text) = 0;

  /// The final callback. Called exactly once, even if the upgrade failed before
  /// `on_open`, and never re-entrantly. `code` is the close code that was sent
  /// or received, or `internal` after a socket error.
  virtual void on_closed(close_code code) = 0;
};

/// Creates the owner of each new connection. Each I/O thread has one acceptor.
class connection_acceptor {
public:
  virtual ~connection_acceptor() = default;

  /// Called on the I/O thread that will own the socket. Returns null if the
  /// node is full or stopping. Then the client gets HTTP 503.
  virtual std::shared_ptr<connection_events> accept() = 0;
};

} // namespace caucus::net
