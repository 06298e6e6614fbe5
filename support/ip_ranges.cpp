// The IP address ranges that are not part of the public internet.
#include "support/ip_ranges.hpp"

#include <algorithm>

namespace caucus {

namespace {

struct ipv4_range {
  std::uint32_t first;
  int bits;
  ip_scope scope;
};

constexpr ipv4_range special_ipv4_ranges[]{
  {0x00000000, 8, ip_scope::reserved},  // this network
  {0x0a000000, 8, ip_scope::internal},  // private
  {0x64400000, 10, ip_scope::internal}, // carrier-grade NAT
  {0x7f000000, 8, ip_scope::internal},  // loopback
  {0xa83f8110, 32,
   ip_scope::reserved}, // 168.63.129.16, Azure's platform services
  {0xa9fe0000, 16, ip_scope::internal}, // link-local, cloud metadata services
  {0xac100000, 12, ip_scope::internal}, // private
  {0xc0000000, 24, ip_scope::reserved}, // IETF protocols
  {0xc0000200, 24, ip_scope::reserved}, // documentation
  {0xc0586300, 24, ip_scope::reserved}, // 6to4 relays
  {0xc0a80000, 16, ip_scope::internal}, // private
  {0xc6120000, 15, ip_scope::reserved}, // benchmarks
  {0xc6336400, 24, ip_scope::reserved}, // documentation
  {0xcb007100, 24, ip_scope::reserved}, // documentation
  {0xe0000000, 4, ip_scope::reserved},  // multicast
  {0xf0000000, 4, ip_scope::reserved},  // reserved, broadcast
};

ip_scope scope_of_ipv4(std::uint32_t address) noexcept {
  for (const auto& range : special_ipv4_ranges)
    if ((address ^ range.first) >> (32 - range.bits) == 0)
      return range.scope;
  return ip_scope::global;
}

} // namespace

bool embeds_v4(const ip_bytes& address) noexcept {
  constexpr std::array<std::uint8_t, 12> mapped{0, 0, 0, 0, 0,    0,
                                                0, 0, 0, 0, 0xff, 0xff};
  constexpr std::array<std::uint8_t, 12> translated{0, 0x64, 0xff, 0x9b};
  const auto begins = [&address](const auto& with) {
    return std::equal(with.begin(), with.end(), address.begin());
  };
  return begins(mapped) || begins(translated);
}

ip_scope scope_of_ip(const ip_bytes& address) noexcept {
  const auto group = [&address](std::size_t index) {
    return std::uint32_t{address[2 * index]} << 8 | address[2 * index + 1];
  };
  if (embeds_v4(address))
    return scope_of_ipv4(group(6) << 16 | group(7));
  constexpr ip_bytes loopback{0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 1};
  const auto head = group(0);
  const auto next = group(1);
  // fc00::/7: unique local. fe80::/10: link-local.
  if (address == loopback || (head & 0xfe00) == 0xfc00
      || (head & 0xffc0) == 0xfe80)
    return ip_scope::internal;
  if ((head & 0xe000) != 0x2000 || head == 0x2002) // not global, or 6to4
    return ip_scope::reserved;
  // 2001::/23: protocols, Teredo. 2001:db8::/32 and 3fff::/20: documentation.
  if ((head == 0x2001 && (next < 0x0200 || next == 0x0db8))
      || (head == 0x3fff && next < 0x1000))
    return ip_scope::reserved;
  return ip_scope::global;
}

} // namespace caucus
