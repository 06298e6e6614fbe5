// Detects outbound requests to this cluster's own IP addresses.
#include "apps/caucusd/destination_filter.hpp"

#include "model/limits/outbound.hpp"
#include "net/discovery/interfaces.hpp"
#include "net/outbound/sender.hpp"
#include "support/freed_by.hpp"

#include <algorithm>
#include <ifaddrs.h>
#include <netdb.h>

namespace caucus::node {

namespace {

bool is_interface_address(const std::string& ip) {
  ifaddrs* first = nullptr;
  if (::getifaddrs(&first) != 0) // a sandbox may forbid netlink sockets
    return net::source_host_for(ip) == ip;
  const std::unique_ptr<ifaddrs, freed_by<&::freeifaddrs>> owner{first};
  for (const auto* entry = first; entry != nullptr; entry = entry->ifa_next)
    if (entry->ifa_addr && outbound::destination_of(*entry->ifa_addr) == ip)
      return true;
  return false;
}

std::vector<std::string> resolve_destinations(const std::string& host) {
  addrinfo* first = nullptr;
  if (host.empty()
      || ::getaddrinfo(host.c_str(), nullptr, nullptr, &first) != 0)
    return {};
  const std::unique_ptr<addrinfo, freed_by<&::freeaddrinfo>> owner{first};
  std::vector<std::string> ips;
  for (const auto* entry = first; entry != nullptr; entry = entry->ai_next)
    ips.push_back(outbound::destination_of(*entry->ai_addr));
  return ips;
}

bool is_node_address(const std::string& ip, const cluster_map& map) {
  return std::ranges::any_of(map.nodes, [&ip](const node_row& row) {
    return row.state != node_state::removed
           && (outbound::host_of_url(row.client_url) == ip
               || outbound::host_of_url("http://" + row.cluster_address) == ip);
  });
}

} // namespace

destination_filter::destination_filter(std::vector<net::network> denied,
                                       const std::string& client_url)
  : denied_(std::move(denied)),
    public_host_(outbound::host_of_url(client_url)) {}

bool destination_filter::is_denied(const std::string& ip) const {
  const auto address = net::parse_network(ip);
  return !address || std::ranges::any_of(denied_, [&](const auto& network) {
    return network.has(address->bytes);
  });
}

bool destination_filter::is_own(const std::string& ip, const cluster_map* map,
                                mono_ms now) {
  if (!resolved_at_
      || now - *resolved_at_ >= in_ms(limits::own_address_cache_time)) {
    resolved_at_ = now;
    // If DNS fails, keep the previous addresses, so that requests to them stay
    // blocked.
    if (auto ips = resolve_destinations(public_host_); !ips.empty())
      public_ips_ = std::move(ips);
  }
  return std::ranges::count(public_ips_, ip) > 0 || is_interface_address(ip)
         || (map != nullptr && is_node_address(ip, *map));
}

} // namespace caucus::node
