// The options of a node. A flag overrides the `CAUCUS_*` environment, and the
// environment overrides the file.
#pragma once

#include "apps/caucusd/resources/sizing.hpp"
#include "apps/caucusd/settings/setting_input.hpp"
#include "model/ids.hpp"
#include "model/limits.hpp"
#include "model/limits/audit.hpp"
#include "net/admission/client_address.hpp"
#include "storage/backup/cipher.hpp"
#include "storage/backup/policy.hpp"
#include "support/expected.hpp"
#include "support/host_port.hpp"
#include "support/outbound_proxy.hpp"
#include "support/resources.hpp"

#include <cstddef>
#include <cstdint>
#include <filesystem>
#include <optional>
#include <string>
#include <vector>

namespace caucus::node {

// See config.cpp or `caucusd --help` for the meaning of each option. These
// options are per node. Cluster-wide settings belong in
// apps/caucusd/settings/setting_table.cpp.

/// Options for node discovery and connections between nodes. Without `listen`,
/// the node runs as a single-node cluster that no other node can join.
struct cluster_config {
  std::optional<host_port> listen{};
  std::string advertise{}; // HOST:PORT; auto-detected if empty
  std::string client_url{};
  std::string zone{};                 // empty: none
  std::string name = "caucus";        // not a secret
  std::uint16_t bootstrap_expect = 0; // 0: only join, never bootstrap
  std::vector<std::string> seeds{};   // HOST:PORT each
  std::optional<host_port> dns{};
  std::optional<host_port> multicast{};
  std::string interface {}; // IPv4 address for multicast; empty: all
  /// Without a secret or certificates, nodes can connect to each other only on
  /// loopback.
  std::filesystem::path secret_file{};
  /// Set all three TLS files, or none.
  std::filesystem::path tls_ca{};
  std::filesystem::path tls_cert{};
  std::filesystem::path tls_key{};

  [[nodiscard]] bool has_discovery() const {
    return !seeds.empty() || dns || multicast;
  }
};

/// Options for client connections.
struct access_config {
  /// Set both files to enable TLS, or neither for plain HTTP and WebSocket.
  std::filesystem::path tls_cert{};
  std::filesystem::path tls_key{};
  net::address_rules addresses{};
  /// A token for /metrics. If unset, scraping requires admin credentials.
  std::filesystem::path metrics_token_file{};

  [[nodiscard]] bool tls() const { return !tls_cert.empty(); }
};

struct backup_config {
  /// The directory or bucket for backups (storage/files/store_url.hpp), `none`,
  /// or empty for the default (storage/backup/destination.hpp).
  std::string to{};
  backups::policy rules{};
  backups::cipher key{};
  bool allows_plaintext = false; // `--backup-key-file none`
};

/// All options of a node.
struct config {
  std::filesystem::path data = "caucus-data";
  std::string host = "127.0.0.1";
  std::uint16_t port = 8080;
  /// The node id, 0 to 1023. If unset, it is read from the data directory
  /// or assigned by the cluster.
  std::optional<std::uint16_t> node{};
  resources allowed{}; // detected by `parse`; not an option
  sizing sizes{};
  std::string min_free{}; // see `min_free_of`
  std::uint64_t audit_bytes = limits::audit_bytes;
  /// Where uploaded files are stored (storage/files/store_url.hpp). Defaults to
  /// the data directory.
  std::string files{};
  bool check_config = false;
  bool repair = false;
  bool accepts_loss = false; // with `repair`
  bool trusts_clock = false;
  std::string log_level = "info";
  access_config access{};
  backup_config backup{};
  cluster_config cluster{};
  outbound_proxy proxy{};
  std::vector<net::network> outbound_deny{};
  given_settings settings{};
  std::string initial_registration{};

  /// Whether the options show that other machines can reach the client port,
  /// directly or through a reverse proxy.
  [[nodiscard]] bool is_exposed() const;

  /// Whether the options name a trusted proxy or a public URL.
  [[nodiscard]] bool may_have_proxy() const;
};

/// Parses and validates all options, and fills in automatic sizes. Prints help
/// to stdout and errors to stderr. Call once, on the main thread.
/// The error is the exit code: 0 after --help or --version, otherwise 2.
expected<config, int> parse(int argc, const char* const* argv);

} // namespace caucus::node
