// The URL and TLS configuration of the node that a command connects to.
#pragma once

#include <memory>
#include <optional>
#include <string>
#include <string_view>

namespace boost::asio::ssl {
class context;
} // namespace boost::asio::ssl

struct ssl_st;

namespace caucus::cli {

struct target {
  std::string host; // without brackets
  std::string port;
  bool tls = false;
  /// True if the URL was read from a local node's data directory, and so is
  /// trusted. Certificate verification is skipped, because the certificate
  /// names the public host.
  bool own = false;
  /// The path under which a proxy serves the node, such as `/chat`.
  std::string base{};

  bool operator==(const target&) const = default;
};

/// Parses an `http://`, `https://`, `ws://` or `wss://` URL. The web client's
/// URL and the WebSocket URL yield the same target. The default port is 80, or
/// 443 with TLS. Returns nullopt for an invalid URL.
[[nodiscard]] std::optional<target> parse_target(std::string_view url);

/// Whether requests would cross the network unencrypted.
[[nodiscard]] bool is_exposed(const target& where);

/// `host:port`. An IPv6 address gets brackets.
[[nodiscard]] std::string authority(const target& where);

/// Creates a client context for TLS 1.2 or newer. It trusts the CAs in
/// `ca_file`, or the system's CAs if that is empty. Throws std::runtime_error
/// if the file is unreadable.
[[nodiscard]] std::shared_ptr<boost::asio::ssl::context>
make_client_tls(const std::string& ca_file);

/// Sends the host's name to the server (SNI), so that it picks the right
/// certificate. Does nothing for an IP address, as RFC 6066 demands.
void name_tls_peer(ssl_st* of, const std::string& host);

} // namespace caucus::cli
