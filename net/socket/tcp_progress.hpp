// Tells whether a slow reader still takes bytes.
#pragma once

#include <cstdint>

namespace caucus::net {

/// Bytes that the peer's kernel has acknowledged since the connection opened
/// (RFC 4898, HCThruOctetsAcked). Grows while the peer still reads. Returns 0
/// if the kernel cannot tell. Costs a system call.
[[nodiscard]] std::uint64_t tcp_bytes_acked(int socket) noexcept;

} // namespace caucus::net
