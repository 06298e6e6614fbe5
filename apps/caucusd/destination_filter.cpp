// Detects outbound requests to this cluster's own IP addresses and networks.
#include "apps/caucusd/destination_filter.hpp"

#include "model/limits/outbound.hpp"
#include "net/discovery/interfaces.hpp"
#include "net/outbound/sender.hpp"
#include "support/freed_by.hpp"

#include <algorithm>
#include <ifaddrs.h>
#include <netdb.h>
#include <set>
#include <thread>

namespace caucus::node {

namespace {

/// An IPv6 address stands for its /64, even if it is configured as a /128, as
/// with DHCPv6 and in most clouds.
bool covers_address(const std::string& own, const std::string& ip) {
  const auto subnet = net::parse_network(own + "/64"); // fails for IPv4
  const auto address = net::parse_network(ip);
  return own == ip
         || (subnet && address && !embeds_v4(address->bytes)
             && subnet->has(address->bytes));
}

bool is_interface_address(const std::string& ip) {
  ifaddrs* first = nullptr;
  if (::getifaddrs(&first) != 0) // a sandbox may forbid netlink sockets
    return covers_address(net::source_host_for(ip), ip);
  const std::unique_ptr<ifaddrs, freed_by<&::freeifaddrs>> owner{first};
  for (const auto* entry = first; entry != nullptr; entry = entry->ifa_next)
    if (entry->ifa_addr
        && covers_address(outbound::destination_of(*entry->ifa_addr), ip))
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

/// If DNS fails, yields the `previous` addresses, so that they stay blocked.
/// The thread is detached, because a slow lookup must not delay a shutdown.
auto start_host_lookup(const std::string& host,
                       const std::vector<std::string>& previous = {}) {
  std::packaged_task<std::vector<std::string>()> lookup{[host, previous] {
    const auto ips = resolve_destinations(host);
    return ips.empty() ? previous : ips;
  }};
  auto result = lookup.get_future().share();
  std::thread{std::move(lookup)}.detach();
  return result;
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
  for (const auto& [host, lookup] : update_hosts(map, now))
    for (const auto& own : lookup.current.get())
      if (covers_address(own, ip))
        return true;
  return is_interface_address(ip) || net::is_on_link(ip);
}

destination_filter::host_table
destination_filter::update_hosts(const cluster_map* map, mono_ms now) {
  std::set<std::string> own{public_host_};
  if (map != nullptr)
    for (const auto& row : map->nodes)
      if (row.state != node_state::removed) {
        own.insert(outbound::host_of_url(row.client_url));
        // The address of a node without a cluster port is not a host name.
        if (row.cluster_address.find(':') != std::string::npos)
          own.insert(outbound::host_of_url("http://" + row.cluster_address));
      }
  own.erase("");
  const std::lock_guard lock{mutex_};
  std::erase_if(hosts_, [&](const auto& x) { return !own.contains(x.first); });
  for (const auto& host : own)
    if (!hosts_.contains(host)) {
      const auto first = start_host_lookup(host);
      hosts_[host] = {first, first, now};
    }
  return hosts_;
}

void destination_filter::refresh(mono_ms now) {
  const std::lock_guard lock{mutex_};
  for (auto& [host, lookup] : hosts_) {
    if (lookup.next.wait_for(std::chrono::seconds{0})
        != std::future_status::ready)
      continue;
    lookup.current = lookup.next;
    if (now - lookup.started_at >= in_ms(limits::own_address_cache_time)) {
      lookup.next = start_host_lookup(host, lookup.current.get());
      lookup.started_at = now;
    }
  }
}

} // namespace caucus::node
