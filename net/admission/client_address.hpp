// Determines the client IP address that rate limits apply to. Behind a reverse
// proxy, the address comes from `X-Forwarded-For`.
#pragma once

#include "support/cancel_token.hpp"
#include "support/ip_ranges.hpp"

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace caucus::net {

/// A CIDR block: the addresses whose first `bits` bits match `bytes`.
struct network {
  ip_bytes bytes{};
  unsigned bits = 128;

  [[nodiscard]] bool has(const ip_bytes& address) const noexcept;

  bool operator==(const network&) const = default;
};

/// Parses `ADDRESS` or `ADDRESS/BITS`. Empty if malformed.
[[nodiscard]] std::optional<network> parse_network(std::string_view text);

/// Whether `host` is `localhost`, `::1` or in 127.0.0.0/8. Does no DNS lookup.
[[nodiscard]] bool is_loopback(const std::string& host);

/// The key for per-IP limits: an IPv4 address, or an IPv6 /64, because an ISP
/// customer has at least a /64. 0 means that the client is exempt.
using address_key = std::uint64_t;

[[nodiscard]] constexpr bool is_ipv4(address_key key) noexcept {
  return key >> 32 == 0xffff;
}

/// The IP prefix used for fair queuing and quotas: an IPv4 address, or an IPv6
/// /48. One ISP customer may own a /48 (RFC 6177), and thus 65,536 /64
/// networks.
[[nodiscard]] constexpr address_key ip_prefix_of(address_key key) noexcept {
  return is_ipv4(key) ? key : key & ~address_key{0xffff};
}

/// Formats a client address as `192.0.2.1` or `2001:db8::/64`, and 0 as
/// `unknown`.
[[nodiscard]] std::string address_text(address_key key);

/// The trusted proxies, and the networks that are exempt from limits (`free`).
struct address_rules {
  /// Proxies whose `X-Forwarded-For` is trusted.
  std::vector<network> proxies{};
  std::vector<network> free{};
  std::vector<network> local{}; // `--local-registration`

  /// The rate-limit key of a TCP peer. Returns 0 for a trusted proxy, because
  /// its clients are limited individually.
  [[nodiscard]] address_key key_of(std::string_view peer) const;

  /// The rate-limit key of the client that sent a request. `forwarded` is the
  /// `X-Forwarded-For` header. Each proxy appends its peer's address, so the
  /// client is the rightmost entry that is not a trusted proxy. Entries further
  /// left can be forged.
  [[nodiscard]] address_key key_of(std::string_view peer,
                                   std::string_view forwarded) const;

  /// Like `key_of`, but also returns a key for an exempt address, and for a
  /// proxy that sent no `X-Forwarded-For`.
  [[nodiscard]] address_key origin_of(std::string_view peer,
                                      std::string_view forwarded) const;

  [[nodiscard]] bool is_proxy(std::string_view peer) const;
  [[nodiscard]] bool is_local(std::string_view peer) const;

private:
  [[nodiscard]] std::string_view client_of(std::string_view peer,
                                           std::string_view forwarded) const;
};

/// Identifies the sender of a request, for fair queuing by IP address.
struct caller {
  address_key address = 0;
  cancel_token client{};
  std::string agent{}; // truncated `User-Agent`, for the session list
  /// Whether the request came straight from a `--local-registration` address.
  bool is_local = false;
};

} // namespace caucus::net
