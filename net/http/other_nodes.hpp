// Decides to which other nodes the page may move when its own node is dead, and
// whose pages may move here (decision 0051).
#pragma once

#include <string>
#include <string_view>
#include <vector>

namespace caucus::net {

/// The other nodes of the cluster, for one request.
///
/// There are none unless the browser has used this node's own client URL.
/// Behind a proxy, an address such as 10.0.0.2 may be a stranger's machine in
/// the browser's network, which must neither get a token nor be trusted.
class other_nodes {
public:
  /// `client_urls`: of all nodes, this node's first. `host`: the request's
  /// header `Host`.
  other_nodes(const std::vector<std::string>& client_urls,
              std::string_view host);

  /// Whether one of them serves its page from `origin`.
  [[nodiscard]] bool has_origin(std::string_view origin) const;

  /// The addresses that this node's page tries: limits::page_other_nodes_max.
  [[nodiscard]] std::vector<std::string> fallback_urls() const;

  /// Returns this Content-Security-Policy, but lets the page connect to
  /// `fallback_urls`, and show their files.
  [[nodiscard]] std::string extend_policy(std::string policy) const;

private:
  std::vector<std::string> urls_;
};

} // namespace caucus::net
