// Decides which nodes the web client may fail over to, and which nodes' web
// clients may fail over to this node (decision 0118).
#pragma once

#include <string>
#include <string_view>
#include <vector>

namespace caucus::net {

/// The other cluster nodes that one request's browser may use. The list is
/// empty unless the request was sent to this node's own client URL. Behind a
/// proxy, a node address such as 10.0.0.2 may belong to an unrelated machine on
/// the browser's network, which must not be trusted or receive tokens.
class other_nodes {
public:
  /// `client_urls` lists all nodes, starting with this one. `host` is the
  /// request's `Host` header.
  other_nodes(const std::vector<std::string>& client_urls,
              std::string_view host);

  /// Whether another node serves the web client from `origin`.
  [[nodiscard]] bool has_origin(std::string_view origin) const;

  /// The web client's failover URLs, at most limits::page_other_nodes_max.
  [[nodiscard]] std::vector<std::string> fallback_urls() const;

  /// Extends a Content-Security-Policy to allow connections, images and media
  /// from `fallback_urls`.
  [[nodiscard]] std::string extend_policy(std::string policy) const;

private:
  std::vector<std::string> urls_;
};

} // namespace caucus::net
