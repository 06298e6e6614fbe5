// Queries this machine's IP addresses and routes.
#include "net/discovery/interfaces.hpp"

#include "support/file.hpp"
#include "support/freed_by.hpp"

#include <net/if.h>
#include <sys/socket.h>

#include <algorithm>
#include <ifaddrs.h>
#include <memory>
#include <netdb.h>
#include <utility>

namespace caucus::net {

namespace {

/// Formats an IP address. Returns an empty string for other address families,
/// and for scoped addresses such as `fe80::1%eth0`.
std::string numeric_host_of(const sockaddr* address) {
  if (address == nullptr
      || (address->sa_family != AF_INET && address->sa_family != AF_INET6))
    return {};
  const socklen_t size = address->sa_family == AF_INET ? sizeof(sockaddr_in)
                                                       : sizeof(sockaddr_in6);
  char text[NI_MAXHOST]{};
  if (::getnameinfo(address, size, text, sizeof text, nullptr, 0,
                    NI_NUMERICHOST)
      != 0)
    return {};
  const std::string host = text;
  return host.find('%') == std::string::npos ? host : std::string{};
}

} // namespace

std::vector<std::string> local_hosts() {
  ifaddrs* first = nullptr;
  if (::getifaddrs(&first) != 0)
    return {};
  const std::unique_ptr<ifaddrs, freed_by<&::freeifaddrs>> owner{first};
  std::vector<std::string> hosts;
  for (const auto* entry = first; entry != nullptr; entry = entry->ifa_next)
    if (auto host = numeric_host_of(entry->ifa_addr);
        !host.empty() && (entry->ifa_flags & (IFF_UP | IFF_LOOPBACK)) == IFF_UP)
      hosts.push_back(std::move(host));
  if (hosts.empty())
    return {"127.0.0.1"};
  // These addresses are reserved for documentation, so they match only the
  // default route.
  const auto default_v4 = source_host_for("203.0.113.1");
  const auto default_v6 = source_host_for("2001:db8::1");
  std::ranges::stable_sort(hosts, {}, [&](const std::string& host) {
    return std::pair{host.find(':') != std::string::npos,
                     host != default_v4 && host != default_v6};
  });
  return hosts;
}

std::string source_host_for(const std::string& peer) {
  addrinfo hints{};
  hints.ai_flags = AI_NUMERICHOST | AI_NUMERICSERV;
  addrinfo* target = nullptr;
  if (::getaddrinfo(peer.c_str(), "9", &hints, &target) != 0)
    return {};
  const std::unique_ptr<addrinfo, freed_by<&::freeaddrinfo>> owner{target};
  // Connecting a UDP socket only chooses the route.
  const fd socket{::socket(target->ai_family, SOCK_DGRAM | SOCK_CLOEXEC, 0)};
  sockaddr_storage storage{};
  socklen_t size = sizeof storage;
  auto* source = reinterpret_cast<sockaddr*>(&storage);
  if (::connect(socket.raw(), target->ai_addr, target->ai_addrlen) != 0
      || ::getsockname(socket.raw(), source, &size) != 0)
    return {};
  return numeric_host_of(source);
}

std::string wildcard_host() {
  const fd socket{::socket(AF_INET6, SOCK_STREAM | SOCK_CLOEXEC, 0)};
  return socket.raw() >= 0 ? "::" : "0.0.0.0";
}

} // namespace caucus::net
