// Queries this machine's IP addresses and routes.
#include "net/discovery/interfaces.hpp"

#include "support/file.hpp"
#include "support/freed_by.hpp"

#include <arpa/inet.h>
#include <linux/rtnetlink.h>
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

/// The request and the response of `ip route get fibmatch`: see rtnetlink(7).
struct route_message {
  nlmsghdr header;
  rtmsg route;
  rtattr first;
  char data[1024]; // the value of `first`, then further attributes
};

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

bool is_on_link(const std::string& peer) {
  const bool is_v6 = peer.find(':') != std::string::npos;
  route_message message{};
  auto& [header, route, first, data] = message;
  first.rta_type = RTA_DST;
  first.rta_len = is_v6 ? RTA_LENGTH(16) : RTA_LENGTH(4);
  route.rtm_family = is_v6 ? AF_INET6 : AF_INET;
  route.rtm_flags = RTM_F_FIB_MATCH;
  header.nlmsg_type = RTM_GETROUTE;
  header.nlmsg_flags = NLM_F_REQUEST;
  header.nlmsg_len = NLMSG_LENGTH(sizeof route) + first.rta_len;
  const fd socket{::socket(AF_NETLINK, SOCK_RAW | SOCK_CLOEXEC, NETLINK_ROUTE)};
  if (::inet_pton(route.rtm_family, peer.c_str(), data) != 1
      || ::send(socket.raw(), &message, header.nlmsg_len, 0) < 0
      || ::recv(socket.raw(), &message, sizeof message, MSG_DONTWAIT) < 0
      || header.nlmsg_type != RTM_NEWROUTE || header.nlmsg_len > sizeof message)
    return false;
  auto left = static_cast<int>(RTM_PAYLOAD(&header));
  for (auto* one = &first; RTA_OK(one, left); one = RTA_NEXT(one, left))
    if (one->rta_type == RTA_GATEWAY || one->rta_type == RTA_VIA
        || one->rta_type == RTA_MULTIPATH)
      return false;
  // PPP links and VPNs reach the whole internet without a gateway, through
  // routes such as 0.0.0.0/1 and 2000::/3.
  return route.rtm_dst_len >= (is_v6 ? 16 : 8);
}

std::string wildcard_host() {
  const fd socket{::socket(AF_INET6, SOCK_STREAM | SOCK_CLOEXEC, 0)};
  return socket.raw() >= 0 ? "::" : "0.0.0.0";
}

} // namespace caucus::net
