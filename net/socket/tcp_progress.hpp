// Asks the kernel about a socket: whether a slow reader still takes bytes, and
// how long a new connection has waited.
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

} // namespace caucus::net
