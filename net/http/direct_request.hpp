// Tells a request from this machine apart from one that a proxy on this machine
// has forwarded. Both arrive from a loopback address.
#pragma once

#include "net/admission/client_address.hpp"
#include "support/host_port.hpp"
#include "support/text.hpp"

#include <algorithm>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

namespace caucus::net {

struct request_path {
  std::uint16_t local_port = 0; // the port that accepted the connection
  bool is_http_1_0 = false;
  std::string_view host{};
  std::string_view origin{}; // empty: none
  std::vector<std::string_view> header_names{};
};

/// Proxies and tunnels agree on no single header, so this matches broadly:
/// `X-Forwarded-For`, `X-Real-IP`, `CF-Connecting-IP` and so on.
[[nodiscard]] inline bool is_proxy_header(std::string_view header) {
  const auto name = ascii_lowercase(header);
  return name.starts_with("x-") || name.starts_with("forwarded")
         || name.ends_with("-ip") || name == "via";
}

/// Whether the client addressed this very port by a loopback name, and nothing
/// points to a proxy or to another site's page. An unconfigured nginx adds no
/// header and rewrites `Host`, but uses HTTP/1.0.
[[nodiscard]] inline bool is_direct_request(const request_path& request) {
  const std::string host{request.host};
  auto target = split_address(host);
  if (!target && (request.local_port == 80 || request.local_port == 443))
    target = split_address(host + ':' + std::to_string(request.local_port));
  const bool is_same_origin = request.origin.empty()
                              || request.origin == "http://" + host
                              || request.origin == "https://" + host;
  return target && is_loopback(target->host)
         && target->port == request.local_port && is_same_origin
         && !request.is_http_1_0
         && std::ranges::none_of(request.header_names, is_proxy_header);
}

} // namespace caucus::net
