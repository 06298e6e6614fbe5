// The URL parser. It uses libcurl, so validation and outbound requests agree on
// a URL's host. libcurl versions differ on unusual input, so the replicated
// state machine must not use this file.
#pragma once

#include "support/expected.hpp"

#include <string>
#include <string_view>

namespace caucus {

/// An absolute URL with a host. Absent components are empty. The credentials,
/// the path and the query keep their percent-encoding.
struct parsed_url {
  std::string text{};   // the whole URL
  std::string scheme{}; // in lower case
  bool has_credentials = false;
  std::string user{};
  std::string password{};
  std::string authority{}; // HOST[:PORT], exactly as in `text`
  /// The host in lower case, without brackets, and normalised: `127.1` is
  /// `127.0.0.1`.
  std::string host{};
  std::string zone{}; // of an IPv6 address
  std::string port{}; // also empty for 80 with HTTP, and 443 with HTTPS
  std::string path{}; // begins with a slash
  std::string query{};

  [[nodiscard]] bool is_http() const {
    return scheme == "http" || scheme == "https";
  }

  [[nodiscard]] bool is_ipv6() const { return host.find(':') != host.npos; }

  /// The host, in brackets if it is an IPv6 address.
  [[nodiscard]] std::string bracketed_host() const {
    return is_ipv6() ? '[' + host + ']' : host;
  }

  /// The host in the form that getaddrinfo accepts.
  [[nodiscard]] std::string host_with_zone() const {
    return zone.empty() ? host : host + '%' + zone;
  }
};

/// Parses `SCHEME://HOST...` with any scheme. Rejects control characters, and
/// preserves spaces and `..` in the path. An error never quotes the URL.
expected<parsed_url> parse_url(std::string_view text);

/// Resolves a link, which may be relative to `base`, as leniently as a browser.
/// Escapes spaces, and removes dot segments and the fragment.
expected<parsed_url> resolve_url(const std::string& link,
                                 const std::string& base = {});

/// `SCHEME://HOST[:PORT]`. Empty if the URL is malformed or has credentials.
[[nodiscard]] std::string origin_of_url(std::string_view text);

/// `HOST[:PORT]`, truncated at any character that could forge a log field.
/// Empty if the URL is malformed.
[[nodiscard]] std::string printable_authority(std::string_view text);

} // namespace caucus
