// Protects against server-side request forgery (SSRF) at public IP addresses.
// net/outbound/ already rejects private ones.
#pragma once

#include "model/cluster/cluster.hpp"
#include "model/time.hpp"
#include "net/admission/client_address.hpp"

#include <optional>
#include <string>
#include <vector>

namespace caucus::node {

/// Classifies the destinations of URLs that users choose. `ip` is a result of
/// `outbound::destination_of`. Not thread safe.
class destination_filter {
public:
  destination_filter(std::vector<net::network> denied,
                     const std::string& client_url);

  /// Whether the address matches `--outbound-deny`.
  [[nodiscard]] bool is_denied(const std::string& ip) const;

  /// Whether the address belongs to this machine, to the host of `client_url`,
  /// or to a node in `map`, which may be null. Firewalls and web servers often
  /// trust requests from there. May block for a DNS lookup.
  [[nodiscard]] bool is_own(const std::string& ip, const cluster_map* map,
                            mono_ms now);

private:
  std::vector<net::network> denied_;
  std::string public_host_;
  /// The resolved `public_host_`. Behind NAT or a load balancer, these
  /// addresses are not on any local interface.
  std::vector<std::string> public_ips_;
  std::optional<mono_ms> resolved_at_;
};

} // namespace caucus::node
