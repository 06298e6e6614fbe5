// The proxy for outbound requests (`--outbound-proxy`).
#pragma once

#include "support/text.hpp"

#include <string>
#include <vector>

namespace caucus {

/// Whether `host` is `domain` or one of its subdomains, ignoring case.
[[nodiscard]] inline bool is_in_domain(std::string_view host,
                                       std::string_view domain) {
  return ('.' + ascii_lowercase(host))
    .ends_with((domain.starts_with('.') ? "" : ".") + ascii_lowercase(domain));
}

/// Extends the error of a request that used the proxy. `connect_status` is the
/// proxy's HTTP status for CONNECT, or 0. Omits the URL, which may be secret.
[[nodiscard]] inline std::string describe_proxy_failure(std::string error,
                                                        long connect_status) {
  return connect_status >= 300 ? "--outbound-proxy responded with HTTP "
                                   + std::to_string(connect_status)
                               : error + " (through --outbound-proxy)";
}

struct outbound_proxy {
  std::string url{}; // empty for no proxy; may contain a password
  std::vector<std::string> direct_domains{};

  [[nodiscard]] bool is_used_for(std::string_view host) const {
    return !url.empty()
           && std::ranges::none_of(direct_domains, [host](const auto& domain) {
                return is_in_domain(host, domain);
              });
  }
};

} // namespace caucus
