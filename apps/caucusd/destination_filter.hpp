// Protects against server-side request forgery (SSRF) at public IP addresses.
// net/outbound/ already rejects private ones.
#pragma once

#include "model/cluster/cluster.hpp"
#include "model/time.hpp"
#include "net/admission/client_address.hpp"

#include <future>
#include <map>
#include <mutex>
#include <string>
#include <vector>

namespace caucus::node {

/// Classifies the destinations of URLs that users choose. `ip` is a result of
/// `outbound::destination_of`. Thread safe.
class destination_filter {
public:
  destination_filter(std::vector<net::network> denied,
                     const std::string& client_url);

  /// Whether the address matches `--outbound-deny`.
  [[nodiscard]] bool is_denied(const std::string& ip) const;

  /// Whether the address belongs to this machine, to the host of `client_url`,
  /// or to a node in `map`, which may be null. Their IPv6 /64 networks count
  /// too, and so do this machine's on-link networks. Firewalls and web servers
  /// often trust requests from there. Blocks only for the first DNS lookup of
  /// each host.
  [[nodiscard]] bool is_own(const std::string& ip, const cluster_map* map,
                            mono_ms now);

  /// Repeats outdated DNS lookups in the background. Call this regularly.
  void refresh(mono_ms now);

private:
  using addresses = std::vector<std::string>;

  struct host_lookup {
    std::shared_future<addresses> current;
    std::shared_future<addresses> next; // equals `current` unless in flight
    mono_ms started_at = 0;
  };

  using host_table = std::map<std::string, host_lookup>;

  host_table update_hosts(const cluster_map* map, mono_ms now);

  const std::vector<net::network> denied_;
  /// Behind NAT or a load balancer, this host's addresses are not on any local
  /// interface.
  const std::string public_host_;
  std::mutex mutex_;
  host_table hosts_; // guarded by `mutex_`; empty until the first request
};

} // namespace caucus::node
