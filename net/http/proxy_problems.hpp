// Detects a misconfigured reverse proxy from the requests that it forwards.
#pragma once

#include "net/admission/client_address.hpp"
#include "support/host_port.hpp"
#include "support/ip_ranges.hpp"

#include <string>
#include <vector>

namespace caucus::net {

/// The message also mentions proxies, because a `Host` header that a proxy
/// rewrote is indistinguishable from a cross-origin request.
inline constexpr std::string_view origin_mismatch_text
  = "The Origin header does not match the Host header. A reverse proxy must "
    "forward the Host header with its port.";

inline constexpr std::string_view missing_upgrade_text
  = "This endpoint needs a WebSocket upgrade. A reverse proxy must use "
    "HTTP/1.1, and forward the Upgrade and Connection headers.";

struct proxy_facts {
  std::string peer;      // the IP address of the TCP peer
  std::string_view host; // the `Host` header
  bool has_forwarded_for = false;
  // Whether `Sec-WebSocket-Key` is present. Proxies forward that header even if
  // they drop `Upgrade`.
  bool has_websocket_key = false;
  bool is_upgrade = false;
};

/// Any client can fake a proxy problem, so problems are only logged and never
/// affect the cluster status.
struct proxy_problem {
  std::string_view event;
  std::string text; // safe for the log
};

[[nodiscard]] inline bool is_private_peer(std::string_view peer) {
  const auto address = parse_network(peer);
  return address && scope_of_ip(address->bytes) == ip_scope::internal;
}

[[nodiscard]] inline std::vector<proxy_problem>
find_proxy_problems(const proxy_facts& request, const address_rules& rules) {
  std::vector<proxy_problem> found;
  if (request.has_websocket_key && !request.is_upgrade)
    found.push_back(
      {"proxy_upgrade_missing", std::string{missing_upgrade_text}});
  const bool is_trusted = rules.is_proxy(request.peer);
  if (request.has_forwarded_for && !is_trusted && is_private_peer(request.peer))
    found.push_back(
      {"proxy_not_trusted",
       "X-Forwarded-For from " + request.peer
         + " is ignored, so rate limits treat all its clients as one address. "
           "If it is your reverse proxy, add it to --trusted-proxy."});
  if (request.has_forwarded_for || !is_trusted)
    return found;
  // Do not warn about requests to a loopback host: clients on the proxy's
  // machine may connect directly.
  if (const auto host = split_address(request.host);
      !host || !is_loopback(host->host))
    found.push_back({"proxy_forwarded_for_missing",
                     "The trusted proxy " + request.peer
                       + " sends no X-Forwarded-For header, so per-IP rate "
                         "limits do not apply to its clients."});
  return found;
}

} // namespace caucus::net
