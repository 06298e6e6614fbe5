// Parses IP addresses and networks, and finds the client behind proxies.
#include "net/admission/client_address.hpp"

#include "support/text.hpp"

#include <boost/asio/ip/address.hpp>

#include <algorithm>
#include <string>

namespace caucus::net {

namespace {

namespace ip = boost::asio::ip;

constexpr unsigned mapped_bits = 96; // the prefix of a mapped IPv4 address

std::optional<ip_bytes> parse_address(std::string_view text) {
  boost::system::error_code error;
  const auto found = ip::make_address(std::string{text}, error);
  if (error)
    return std::nullopt;
  return (found.is_v4() ? ip::make_address_v6(ip::v4_mapped, found.to_v4())
                        : found.to_v6())
    .to_bytes();
}

/// Some proxies add a port: `192.0.2.1:4711`, `[2001:db8::1]:4711`.
std::string_view without_port(std::string_view text) noexcept {
  if (text.starts_with('['))
    return text.substr(1, std::min(text.find(']'), text.size()) - 1);
  const auto colon = text.find(':');
  return colon == text.rfind(':') ? text.substr(0, colon) : text;
}

bool has(const std::vector<network>& all, const ip_bytes& address) noexcept {
  return std::ranges::any_of(
    all, [&](const network& one) { return one.has(address); });
}

/// Returns the first 64 bits of an IPv6 address, or the last 64 bits of an
/// IPv4-mapped address. The two cannot collide, because no IPv6 network in use
/// starts with 0000:ffff.
address_key key_of_bytes(const ip_bytes& address) noexcept {
  static constexpr network mapped{
    {0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0xff, 0xff, 0, 0, 0, 0}, mapped_bits};
  const std::size_t first = mapped.has(address) ? 8 : 0;
  address_key key = 0;
  for (std::size_t i = first; i < first + 8; ++i)
    key = (key << 8) | address[i];
  return key;
}

} // namespace

bool network::has(const ip_bytes& address) const noexcept {
  const auto whole = bits / 8;
  if (!std::equal(bytes.begin(), bytes.begin() + whole, address.begin()))
    return false;
  const auto rest = bits % 8;
  return rest == 0 || ((bytes[whole] ^ address[whole]) >> (8 - rest)) == 0;
}

std::optional<network> parse_network(std::string_view text) {
  const auto slash = std::min(text.find('/'), text.size());
  const auto address = parse_address(text.substr(0, slash));
  if (!address)
    return std::nullopt;
  if (slash == text.size())
    return network{*address};
  const auto bits = parse_number<unsigned>(text.substr(slash + 1));
  const unsigned skipped
    = text.find(':') == std::string_view::npos ? mapped_bits : 0;
  if (!bits || *bits > 128 - skipped)
    return std::nullopt;
  return network{*address, *bits + skipped};
}

bool is_loopback(const std::string& host) {
  boost::system::error_code error;
  return host == "localhost" || ip::make_address(host, error).is_loopback();
}

std::string address_text(address_key key) {
  if (key == 0)
    return "unknown";
  if (is_ipv4(key))
    return ip::address_v4{static_cast<std::uint32_t>(key)}.to_string();
  ip_bytes bytes{};
  for (std::size_t i = 8; i-- > 0; key >>= 8)
    bytes[i] = static_cast<std::uint8_t>(key);
  return ip::address_v6{bytes}.to_string() + "/64";
}

bool address_rules::is_proxy(std::string_view peer) const {
  const auto address = parse_address(peer);
  // A proxy on this machine would otherwise pass its exemption on to every
  // client. An exempt process gains nothing by forging an address.
  return address
         && (has(proxies, *address)
             || (has(free, *address) && is_loopback(std::string{peer})));
}

bool address_rules::is_local(std::string_view peer) const {
  const auto address = parse_address(peer);
  return address && has(local, *address);
}

address_key address_rules::key_of(std::string_view peer) const {
  const auto address = parse_address(peer);
  return !address || has(proxies, *address) || has(free, *address)
           ? 0
           : key_of_bytes(*address);
}

address_key address_rules::key_of(std::string_view peer,
                                  std::string_view forwarded) const {
  return key_of(client_of(peer, forwarded));
}

address_key address_rules::origin_of(std::string_view peer,
                                     std::string_view forwarded) const {
  const auto address = parse_address(client_of(peer, forwarded));
  return address ? key_of_bytes(*address) : 0;
}

std::string_view address_rules::client_of(std::string_view peer,
                                          std::string_view forwarded) const {
  while (is_proxy(peer) && !forwarded.empty()) {
    const auto comma = forwarded.rfind(',');
    const bool last = comma == std::string_view::npos;
    peer
      = without_port(trimmed(last ? forwarded : forwarded.substr(comma + 1)));
    forwarded = last ? std::string_view{} : forwarded.substr(0, comma);
  }
  return peer;
}

} // namespace caucus::net
