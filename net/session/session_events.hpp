// The calls that a socket makes to its owner.
#pragma once

#include "net/protocol/close_code.hpp"
#include "net/session/frame_sink.hpp"

#include <memory>
#include <string_view>

namespace caucus::net {

/// The owner of one WebSocket session. Every call comes on the socket's I/O
/// thread. The session keeps its owner alive until `on_closed` has returned.
class session_events {
public:
  virtual ~session_events() = default;

  /// The session is open. `out` works until `on_closed`. Calls after that do
  /// nothing, so drop the pointer there.
  virtual void on_open(std::shared_ptr<frame_sink> out) = 0;

  /// One complete message of at most `limits::frame_bytes_max` bytes: UTF-8, or
  /// CBOR (`is_cbor_frame`). The view is valid only during the call.
  virtual void on_message(std::string_view text) = 0;

  /// The session has ended. This is the last call and comes exactly once, even
  /// if the upgrade failed before `on_open`. `code` was sent or received; it is
  /// `internal` if the socket failed. Never called from inside another call.
  virtual void on_closed(close_code code) = 0;
};

/// Creates an owner for each new session. There is one per I/O thread.
class session_acceptor {
public:
  virtual ~session_acceptor() = default;

  /// Called on the I/O thread that will own the socket. Returns null if the
  /// node is full or stopping. Then the client gets HTTP 503.
  virtual std::shared_ptr<session_events> accept() = 0;
};

} // namespace caucus::net
