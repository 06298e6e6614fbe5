// WebSocket close codes, also listed in docs/reference/protocol/errors.md.
//
// 4000-4099: reconnect and resume. 4100-4199: log in again and start fresh.
// 4200-4299: do not reconnect.
#pragma once

#include <cstdint>
#include <string_view>

namespace caucus::net {

enum class close_code : std::uint16_t {
  /// The client closed the connection.
  normal = 1000,
  /// The client sent a binary message on the subprotocol `caucus.v1.json`, or a
  /// text message on `caucus.v1.cbor`.
  unsupported_data = 1003,
  /// The client sent a text message that is not valid UTF-8.
  bad_payload = 1007,
  /// The client sent a message larger than `limits::frame_bytes_max`.
  too_big = 1009,
  /// The node has an internal error.
  internal = 1011,
  /// The node is shutting down. The client should reconnect after the delay in
  /// the `goaway` event.
  going_away = 4000,
  /// The client read nothing for `limits::stalled_reader_timeout`. It should
  /// reconnect and resume.
  stalled = 4001,
  /// The client did not respond to two pings. It should reconnect and resume.
  ping_timeout = 4002,
  /// The user has too many connections to this node. The client should
  /// reconnect later.
  crowded = 4003,
  /// The client did not authenticate with `hello` in time. It should log in
  /// again and start fresh.
  hello_timeout = 4100,
  /// The token is wrong, expired or revoked. Log in again.
  unauthorized = 4101,
  /// The client sent too many malformed frames. It is faulty, and should not
  /// reconnect.
  abusive = 4200,
};

/// A short ASCII text for the close frame.
[[nodiscard]] constexpr std::string_view reason_of(close_code code) noexcept {
  switch (code) {
    case close_code::normal: return "goodbye";
    case close_code::unsupported_data:
      return "frame type does not match the subprotocol";
    case close_code::bad_payload: return "invalid UTF-8";
    case close_code::too_big: return "message too big";
    case close_code::internal: return "internal error";
    case close_code::going_away: return "node shutting down, reconnect";
    case close_code::stalled: return "client too slow, reconnect";
    case close_code::ping_timeout: return "ping timeout, reconnect";
    case close_code::crowded: return "too many connections, try again later";
    case close_code::hello_timeout: return "timed out waiting for hello";
    case close_code::unauthorized: return "log in again";
    case close_code::abusive: return "too many malformed frames";
  }
  return "";
}

} // namespace caucus::net
