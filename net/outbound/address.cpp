// Decides where push requests may go, since users choose their URLs. Uses the
// registries of special addresses (RFC 6890), which may grow.
#include "net/outbound/sender.hpp"
#include "support/parsed_url.hpp"

#include <arpa/inet.h>
#include <netinet/in.h>
#include <sys/socket.h>

#include <algorithm>
#include <array>
#include <cstdint>
#include <cstring>

namespace caucus::outbound {

namespace {

struct range {
  std::uint32_t first;
  int bits;
};

constexpr std::array<range, 16> closed{{
  {0x00000000, 8},  // this network
  {0x0a000000, 8},  // private
  {0x64400000, 10}, // carrier-grade NAT
  {0x7f000000, 8},  // loopback
  {0xa83f8110, 32}, // 168.63.129.16, Azure's platform services
  {0xa9fe0000, 16}, // link-local, cloud metadata services
  {0xac100000, 12}, // private
  {0xc0000000, 24}, // IETF protocols
  {0xc0000200, 24}, // documentation
  {0xc0586300, 24}, // 6to4 relays
  {0xc0a80000, 16}, // private
  {0xc6120000, 15}, // benchmarks
  {0xc6336400, 24}, // documentation
  {0xcb007100, 24}, // documentation
  {0xe0000000, 4},  // multicast
  {0xf0000000, 4},  // reserved, broadcast
}};

bool is_public_v4(std::uint32_t v4) noexcept {
  return std::none_of(closed.begin(), closed.end(), [v4](const range& one) {
    return (v4 ^ one.first) >> (32 - one.bits) == 0;
  });
}

/// Whether the last four bytes are the IPv4 destination (RFC 4291, RFC 6052).
bool embeds_v4(const std::array<std::uint8_t, 16>& v6) noexcept {
  constexpr std::array<std::uint8_t, 12> mapped{0, 0, 0, 0, 0,    0,
                                                0, 0, 0, 0, 0xff, 0xff};
  constexpr std::array<std::uint8_t, 12> translated{0, 0x64, 0xff, 0x9b};
  const auto begins = [&v6](const auto& with) {
    return std::equal(with.begin(), with.end(), v6.begin());
  };
  return begins(mapped) || begins(translated);
}

bool is_public_v6(const std::array<std::uint8_t, 16>& v6) noexcept {
  if (embeds_v4(v6))
    return is_public_v4(std::uint32_t{v6[12]} << 24
                        | std::uint32_t{v6[13]} << 16
                        | std::uint32_t{v6[14]} << 8 | v6[15]);
  const auto head = static_cast<unsigned>(v6[0] << 8 | v6[1]);
  const auto next = static_cast<unsigned>(v6[2] << 8 | v6[3]);
  if ((head & 0xe000) != 0x2000 || head == 0x2002) // not global, or 6to4
    return false;
  // 2001::/23: protocols, Teredo. 2001:db8::/32 and 3fff::/20: documentation.
  return !(head == 0x2001 && (next < 0x0200 || next == 0x0db8))
         && !(head == 0x3fff && next < 0x1000);
}

bool is_private_host(const parsed_url& url) {
  in_addr v4{};
  if (inet_pton(AF_INET, url.host.c_str(), &v4) == 1)
    return !is_public_v4(ntohl(v4.s_addr));
  if (!url.is_ipv6())
    return false;
  std::array<std::uint8_t, 16> v6{};
  inet_pton(AF_INET6, url.host.c_str(), v6.data());
  return !is_public_v6(v6);
}

} // namespace

bool is_public(const sockaddr& where) noexcept {
  if (where.sa_family == AF_INET) {
    sockaddr_in v4{};
    std::memcpy(&v4, &where, sizeof v4);
    return is_public_v4(ntohl(v4.sin_addr.s_addr));
  }
  if (where.sa_family != AF_INET6)
    return false;
  sockaddr_in6 v6{};
  std::memcpy(&v6, &where, sizeof v6);
  std::array<std::uint8_t, 16> bytes{};
  std::memcpy(bytes.data(), &v6.sin6_addr, bytes.size());
  return is_public_v6(bytes);
}

std::string destination_of(const sockaddr& where) {
  char text[INET6_ADDRSTRLEN]{};
  if (where.sa_family == AF_INET) {
    sockaddr_in v4{};
    std::memcpy(&v4, &where, sizeof v4);
    inet_ntop(AF_INET, &v4.sin_addr, text, sizeof text);
  } else if (where.sa_family == AF_INET6) {
    sockaddr_in6 v6{};
    std::memcpy(&v6, &where, sizeof v6);
    std::array<std::uint8_t, 16> bytes{};
    std::memcpy(bytes.data(), &v6.sin6_addr, bytes.size());
    if (embeds_v4(bytes))
      inet_ntop(AF_INET, &bytes[12], text, sizeof text);
    else
      inet_ntop(AF_INET6, bytes.data(), text, sizeof text);
  }
  return text;
}

std::string host_of_url(const std::string& url) {
  return resolve_url(url).value_or({}).host;
}

/// Only Google, Apple, Mozilla and Microsoft can make names in these domains.
std::string find_push_service(const std::string& url) {
  const auto parsed = parse_url(url);
  if (parsed && is_plain_name(parsed->host) && parsed->port.empty())
    for (const auto* domain :
         {"fcm.googleapis.com", "oauth2.googleapis.com", "push.apple.com",
          "push.services.mozilla.com", "notify.windows.com"})
      if (is_in_domain(parsed->host, domain))
        return domain;
  return {};
}

std::string url_fault(const std::string& url, bool private_addresses) {
  const bool plain = private_addresses && url.starts_with("http://");
  if (!plain && !url.starts_with("https://"))
    return "must begin with https://";
  const auto parsed = parse_url(url);
  if (!parsed)
    return "is malformed: " + parsed.error();
  if (parsed->has_credentials || url.find(' ') != std::string::npos)
    return "must not contain credentials or spaces";
  if (parsed->port == "0")
    return "must not use port 0";
  if (url.find('#') != std::string::npos)
    return "must not have a fragment";
  if (!private_addresses && is_private_host(*parsed))
    return "points to a private network address";
  return {};
}

std::optional<web_address> resolve_link(const std::string& link,
                                        const std::string& base) {
  constexpr std::size_t host_bytes_max = 253; // as in DNS
  const auto url = resolve_url(link, base);
  if (!url || !url->is_http() || url->has_credentials || !url->port.empty())
    return std::nullopt;
  const auto host = url->bracketed_host();
  // The card shows the host, so it must not have letters that look like others.
  const bool is_readable = is_plain_name(host) || url->is_ipv6();
  if (!is_readable || host.size() > host_bytes_max)
    return std::nullopt;
  return web_address{url->text, host};
}

bool uses_proxy(const sender_options& options, const std::string& url) {
  if (options.proxy.url.empty()
      || !url_fault(url, options.private_addresses()).empty())
    return false;
  const auto host = parse_url(url)->bracketed_host();
  if (!options.proxy.is_used_for(host))
    return false;
  if (options.has_operator_urls)
    return options.private_addresses() || !is_in_domain(host, "localhost");
  return !find_push_service(url).empty();
}

} // namespace caucus::outbound
