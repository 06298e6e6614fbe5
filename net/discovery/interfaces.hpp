// Queries this machine's IP addresses and routes without sending packets.
#pragma once

#include <string>
#include <vector>

namespace caucus::net {

/// This machine's non-loopback IP addresses: IPv4 before IPv6, and within each
/// family the default route's address first. Returns only 127.0.0.1 if there is
/// no network, and an empty list if `getifaddrs` fails.
[[nodiscard]] std::vector<std::string> local_hosts();

/// The source IP address for packets to `peer`. Empty if there is no route.
[[nodiscard]] std::string source_host_for(const std::string& peer);

/// Whether the IP address `peer` is in a directly attached network: its route
/// has no gateway. False if the kernel cannot be asked.
[[nodiscard]] bool is_on_link(const std::string& peer);

/// The wildcard listen address: `::`, or 0.0.0.0 if IPv6 is unavailable.
[[nodiscard]] std::string wildcard_host();

} // namespace caucus::net
