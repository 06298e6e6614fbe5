// Queries a TCP socket's kernel state: acknowledged bytes, idle time, buffer
// usage and peer disconnects.
#pragma once

#include <cstdint>

namespace caucus::net {

/// Total bytes that the peer has acknowledged (RFC 4898, HCThruOctetsAcked), or
/// 0 on error. Grows as long as the peer keeps reading. Makes a system call.
[[nodiscard]] std::uint64_t tcp_bytes_acked(int socket) noexcept;

/// Milliseconds since data was last sent, or 0 on error. For a new socket, this
/// is the connection's age, including time in the accept queue. Makes a system
/// call.
[[nodiscard]] std::uint32_t tcp_silence_ms(int socket) noexcept;

/// Totals of the segments that this end has sent. They wrap around.
struct tcp_segments {
  std::uint32_t delivered = 0;
  std::uint32_t lost = 0; // retransmitted, unless both copies have arrived
};

/// Returns zeros on error. Makes a system call.
[[nodiscard]] tcp_segments tcp_segment_counts(int socket) noexcept;

/// Bytes of kernel memory, including the overhead of each packet.
struct tcp_buffers {
  std::uint32_t input = 0;  // received, but not read
  std::uint32_t output = 0; // written, but not acknowledged
};

/// Returns zeros on error. Makes a system call.
[[nodiscard]] tcp_buffers tcp_buffer_bytes(int socket) noexcept;

/// Whether a FIN or a reset has arrived, even behind unread input. Costs a
/// system call.
[[nodiscard]] bool tcp_peer_has_closed(int socket) noexcept;

} // namespace caucus::net
