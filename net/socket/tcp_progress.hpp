// Asks the kernel about a socket: whether a slow reader still takes bytes, how
// long a new connection has waited, what it buffers, and whether it is closed.
#pragma once

#include <cstdint>

namespace caucus::net {

/// Bytes that the peer's kernel has acknowledged since the connection opened
/// (RFC 4898, HCThruOctetsAcked). Grows while the peer still reads. Returns 0
/// if the kernel cannot tell. Costs a system call.
[[nodiscard]] std::uint64_t tcp_bytes_acked(int socket) noexcept;

/// Milliseconds since we last sent bytes. For a new socket, that is the age of
/// its connection, with the time before `accept`. Returns 0 if the kernel
/// cannot tell. Costs a system call.
[[nodiscard]] std::uint32_t tcp_silence_ms(int socket) noexcept;

/// Bytes of kernel memory, including the overhead of each packet.
struct tcp_buffers {
  std::uint32_t input = 0;  // received, but not read
  std::uint32_t output = 0; // written, but not acknowledged
};

/// Returns zeros if the kernel cannot tell. Costs a system call.
[[nodiscard]] tcp_buffers tcp_buffer_bytes(int socket) noexcept;

/// Whether a FIN or a reset has arrived, even behind unread input. Costs a
/// system call.
[[nodiscard]] bool tcp_peer_has_closed(int socket) noexcept;

} // namespace caucus::net
