// Classifies IP addresses by the special-purpose registries (RFC 6890).
#pragma once

#include <array>
#include <cstdint>

namespace caucus {

/// An IPv6 address, or an IPv4 address mapped to IPv6.
using ip_bytes = std::array<std::uint8_t, 16>;

enum class ip_scope : std::uint8_t {
  global,   // the public internet
  internal, // loopback, link-local and private networks
  reserved, // everything else, such as multicast, tunnels and documentation
};

/// Classifies an IP address. An IPv6 address that embeds an IPv4 address is
/// classified like that IPv4 address.
[[nodiscard]] ip_scope scope_of_ip(const ip_bytes& address) noexcept;

/// Whether the last four bytes are the IPv4 destination (RFC 4291, RFC 6052).
[[nodiscard]] bool embeds_v4(const ip_bytes& address) noexcept;

} // namespace caucus
