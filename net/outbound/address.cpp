// Validates the destinations of outbound requests, to prevent server-side
// request forgery (SSRF).
#include "net/outbound/sender.hpp"
#include "support/expected.hpp"
#include "support/ip_ranges.hpp"
#include "support/parsed_url.hpp"

#include <arpa/inet.h>
#include <netinet/in.h>
#include <sys/socket.h>

#include <cstring>

namespace caucus::outbound {

namespace {

/// Empty for address families other than IPv4 and IPv6.
std::optional<ip_bytes> ip_of_socket(const sockaddr& where) noexcept {
  ip_bytes bytes{};
  if (where.sa_family == AF_INET) {
    sockaddr_in v4{};
    std::memcpy(&v4, &where, sizeof v4);
    bytes[10] = bytes[11] = 0xff;
    std::memcpy(&bytes[12], &v4.sin_addr, sizeof v4.sin_addr);
    return bytes;
  }
  if (where.sa_family != AF_INET6)
    return std::nullopt;
  sockaddr_in6 v6{};
  std::memcpy(&v6, &where, sizeof v6);
  std::memcpy(bytes.data(), &v6.sin6_addr, bytes.size());
  return bytes;
}

/// False for a host name, which is checked after DNS resolution.
bool is_private_host(const parsed_url& url) {
  ip_bytes bytes{};
  if (url.is_ipv6()) // an invalid address stays ::, which is not global
    inet_pton(AF_INET6, url.host.c_str(), bytes.data());
  else if (inet_pton(AF_INET, url.host.c_str(), &bytes[12]) == 1)
    bytes[10] = bytes[11] = 0xff;
  else
    return false;
  return scope_of_ip(bytes) != ip_scope::global;
}

} // namespace

bool is_public(const sockaddr& where) noexcept {
  const auto ip = ip_of_socket(where);
  return ip && scope_of_ip(*ip) == ip_scope::global;
}

std::string destination_of(const sockaddr& where) {
  char text[INET6_ADDRSTRLEN]{};
  if (const auto ip = ip_of_socket(where); ip && embeds_v4(*ip))
    inet_ntop(AF_INET, ip->data() + 12, text, sizeof text);
  else if (ip)
    inet_ntop(AF_INET6, ip->data(), text, sizeof text);
  return text;
}

std::string host_of_url(const std::string& url) {
  return resolve_url(url).value_or({}).host;
}

/// Only Google, Apple, Mozilla and Microsoft control hosts in these domains.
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

expected<void> validate_url(const std::string& url, bool private_addresses) {
  const bool plain = private_addresses && url.starts_with("http://");
  if (!plain && !url.starts_with("https://"))
    return unexpected{"must begin with https://"};
  const auto parsed = parse_url(url);
  if (!parsed)
    return unexpected{"is malformed: " + parsed.error()};
  if (parsed->has_credentials || url.find(' ') != std::string::npos)
    return unexpected{"must not contain credentials or spaces"};
  if (parsed->port == "0")
    return unexpected{"must not use port 0"};
  if (url.find('#') != std::string::npos)
    return unexpected{"must not have a fragment"};
  if (!private_addresses && is_private_host(*parsed))
    return unexpected{"points to a private network address"};
  return {};
}

std::optional<web_address> resolve_link(const std::string& link,
                                        const std::string& base) {
  constexpr std::size_t host_bytes_max = 253; // as in DNS
  const auto url = resolve_url(link, base);
  if (!url || !url->is_http() || url->has_credentials || !url->port.empty())
    return std::nullopt;
  const auto host = url->bracketed_host();
  // Link previews display the host, so reject non-ASCII names (homograph
  // attacks).
  const bool is_readable = is_plain_name(host) || url->is_ipv6();
  if (!is_readable || host.size() > host_bytes_max)
    return std::nullopt;
  return web_address{url->text, host};
}

bool uses_proxy(const sender_options& options, const std::string& url,
                bool is_operator_url) {
  if (options.proxy.url.empty()
      || !validate_url(url, options.private_addresses()))
    return false;
  const auto host = parse_url(url)->bracketed_host();
  if (!options.proxy.is_used_for(host))
    return false;
  if (options.has_operator_urls || is_operator_url)
    return options.private_addresses() || !is_in_domain(host, "localhost");
  return !find_push_service(url).empty();
}

} // namespace caucus::outbound
