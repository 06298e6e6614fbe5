// Asks the kernel about this machine's IP addresses and routes. Sends nothing.
#pragma once

#include <string>
#include <vector>

namespace caucus::net {

/// The IP addresses at which other machines may reach this one, the likeliest
/// first: IPv4 before IPv6, and within each the default route's. Only 127.0.0.1
/// if there is no network. Empty if the kernel cannot be asked now.
[[nodiscard]] std::vector<std::string> local_hosts();

/// The IP address from which this machine sends to the IP address `peer`. Empty
/// if there is no route.
[[nodiscard]] std::string source_host_for(const std::string& peer);

/// The host to listen on for all addresses: `::`, or 0.0.0.0 without IPv6.
[[nodiscard]] std::string wildcard_host();

} // namespace caucus::net
