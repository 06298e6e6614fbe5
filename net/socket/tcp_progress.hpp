// Asks the kernel whether the peer of a socket still reads, and when it last
// wrote.
#pragma once

#include <cstdint>

namespace caucus::net {

/// Bytes that the peer's kernel has acknowledged since the connection opened
/// (RFC 4898, HCThruOctetsAcked). Grows while the peer still reads. Returns 0
/// if the kernel cannot tell. Costs a system call.
[[nodiscard]] std::uint64_t tcp_bytes_acked(int socket) noexcept;

/// Milliseconds since the peer's last bytes arrived, or else since it
/// connected. Includes the time before `accept`. Returns 0 if the kernel cannot
/// tell.
[[nodiscard]] std::uint32_t tcp_silence_ms(int socket) noexcept;

} // namespace caucus::net
