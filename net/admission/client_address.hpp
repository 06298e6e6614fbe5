// Finds the address that a client's limits are for. Behind a proxy, the header
// `X-Forwarded-For` names it.
#pragma once

#include "support/cancel_token.hpp"
#include "support/ip_ranges.hpp"

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace caucus::net {

/// The addresses whose first `bits` bits are those of `bytes`.
struct network {
  ip_bytes bytes{};
  unsigned bits = 128;

  [[nodiscard]] bool has(const ip_bytes& address) const noexcept;

  bool operator==(const network&) const = default;
};

/// Parses `ADDRESS` or `ADDRESS/BITS`. Empty if malformed.
[[nodiscard]] std::optional<network> parse_network(std::string_view text);

/// Whether `host` is this machine: `localhost`, 127.0.0.0/8 or `::1`. Asks no
/// resolver.
[[nodiscard]] bool is_loopback(const std::string& host);

/// Limits count by this key: an IPv4 address, or the first 64 bits of an IPv6
/// address, since a customer has at least a /64. 0: not counted, no limit.
using address_key = std::uint64_t;

[[nodiscard]] constexpr bool is_ipv4(address_key key) noexcept {
  return key >> 32 == 0xffff;
}

/// Turns and shares are for each site: an IPv4 address, or an IPv6 /48. One
/// customer may have a /48 (RFC 6177), and so 65,536 keys.
[[nodiscard]] constexpr address_key ip_prefix_of(address_key key) noexcept {
  return is_ipv4(key) ? key : key & ~address_key{0xffff};
}

/// `192.0.2.1`, `2001:db8::/64`, or `unknown` for 0.
[[nodiscard]] std::string address_text(address_key key);

/// Which addresses are proxies, and which have no limit.
struct address_rules {
  /// Proxies whose `X-Forwarded-For` is trusted.
  std::vector<network> proxies{};
  std::vector<network> free{};

  /// The key of a connection's peer. 0 for a proxy: only its clients count.
  [[nodiscard]] address_key key_of(std::string_view peer) const;

  /// The key of the client behind a request. `forwarded`: `X-Forwarded-For`.
  /// Each proxy appends its peer's address, so this reads from the right and
  /// takes the first one that is no trusted proxy. A client can forge the rest.
  [[nodiscard]] address_key key_of(std::string_view peer,
                                   std::string_view forwarded) const;

  /// As `key_of`, but addresses without a limit have a key, too. So has a proxy
  /// that sent no `X-Forwarded-For`.
  [[nodiscard]] address_key origin_of(std::string_view peer,
                                      std::string_view forwarded) const;

  [[nodiscard]] bool is_proxy(std::string_view peer) const;

private:
  [[nodiscard]] std::string_view client_of(std::string_view peer,
                                           std::string_view forwarded) const;
};

/// Who sent a request, so that queues can be fair to addresses.
struct caller {
  address_key address = 0;
  cancel_token client{};
  std::string agent{}; // the start of `User-Agent`, for the list of logins
};

} // namespace caucus::net
