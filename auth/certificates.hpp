// Creates a cluster's certificates: its own CA, and one for each node. They are
// X.509 certificates with EC P-256 keys, made by OpenSSL.
#pragma once

#include "model/time.hpp"

#include <cstddef>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace caucus::auth {

/// Beyond these limits the functions fail. X.509 allows 64 bytes in a name.
inline constexpr std::size_t certificate_name_bytes_max = 63;
inline constexpr std::size_t certificate_hosts_max = 64;
inline constexpr int certificate_days_max = 36500;

/// A certificate and its private key, both PEM.
struct pem_pair {
  std::string certificate;
  std::string key;
};

struct certified {
  pem_pair pem;
  unix_ms expires_ms = 0;
  std::string error; // one line for people; empty on success
};

/// The node that a certificate is for.
struct node_subject {
  std::string name;               // must pass `is_certificate_name`
  std::vector<std::string> hosts; // its other host names and IP addresses
};

/// Whether `name` may be a node's: letters, digits, '.', '-' and '_', starting
/// with a letter or digit. Such a name is also safe as a file name.
[[nodiscard]] bool is_certificate_name(std::string_view name);

/// Whether `host` is an IP address or could be a DNS name.
[[nodiscard]] bool is_host(std::string_view host);

/// Creates a CA that can sign only nodes' certificates. It is valid from an
/// hour before `now`, because clocks differ, and expires after `days`.
[[nodiscard]] certified make_cluster_ca(unix_ms now, int days);

/// Creates a certificate for both ends of a link between nodes. Its times are
/// as in make_cluster_ca, but it expires no later than the CA. Fails if `ca` is
/// no CA, has expired, or its key does not match.
[[nodiscard]] certified make_node_certificate(const pem_pair& ca,
                                              const node_subject& node,
                                              unix_ms now, int days);

/// The earliest expiry of all certificates in a PEM text, such as a chain.
/// Empty if the text has no certificate that can be read.
[[nodiscard]] std::optional<unix_ms> find_earliest_expiry(std::string_view pem);

} // namespace caucus::auth
