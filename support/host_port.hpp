// Reads and writes addresses of the form HOST:PORT.
#pragma once

#include "support/text.hpp"

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace caucus {

struct host_port {
  std::string host; // without brackets
  std::uint16_t port = 0;

  bool operator==(const host_port&) const = default;
};

/// Parses HOST:PORT or [IPV6]:PORT. Empty for anything else.
[[nodiscard]] inline std::optional<host_port>
split_address(std::string_view address) {
  const auto colon = address.rfind(':');
  if (colon == std::string_view::npos)
    return std::nullopt;
  auto host = address.substr(0, colon);
  if (host.size() > 2 && host.front() == '[' && host.back() == ']')
    host = host.substr(1, host.size() - 2);
  else if (host.find(':') != std::string_view::npos)
    return std::nullopt;
  const auto port = parse_number<std::uint16_t>(address.substr(colon + 1));
  if (!port || host.empty() || host.front() == '[') // such as []:80
    return std::nullopt;
  return host_port{std::string{host}, *port};
}

/// The reverse of `split_address`.
[[nodiscard]] inline std::string join_address(const host_port& where) {
  const auto& [host, port] = where;
  const auto v6 = host.find(':') != std::string::npos;
  return (v6 ? '[' + host + ']' : host) + ':' + std::to_string(port);
}

} // namespace caucus
