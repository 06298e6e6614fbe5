// The options of a node. A flag overrides the `CAUCUS_*` environment, and the
// environment overrides the file.
#pragma once

#include "apps/caucusd/resources/resources.hpp"
#include "apps/caucusd/resources/sizing.hpp"
#include "apps/caucusd/settings/setting_input.hpp"
#include "model/ids.hpp"
#include "model/limits.hpp"
#include "net/admission/client_address.hpp"
#include "storage/backup/cipher.hpp"
#include "storage/backup/policy.hpp"
#include "support/host_port.hpp"
#include "support/outbound_proxy.hpp"

#include <cstddef>
#include <cstdint>
#include <filesystem>
#include <optional>
#include <string>
#include <vector>

namespace caucus::node {

// config.cpp describes each option, as `caucusd --help` prints it. The fields
// here describe this machine. A rule that clients must meet on every node
// belongs in apps/caucusd/settings/setting_table.cpp.

/// How this node finds other nodes and connects to them. Without `listen`, it
/// starts a cluster of its own, and no other node can join.
struct cluster_config {
  std::optional<host_port> listen{};
  std::string advertise{}; // HOST:PORT; empty: discovery finds it
  std::string client_url{};
  std::string zone{};                 // empty: none
  std::string name = "caucus";        // not a secret
  std::uint16_t bootstrap_expect = 0; // 0: the node only joins
  std::vector<std::string> seeds{};   // HOST:PORT each
  std::optional<host_port> dns{};
  std::optional<host_port> multicast{};
  std::string interface {}; // IPv4 address for multicast; empty: all
  /// Without a secret or certificates, links work on loopback only.
  std::filesystem::path secret_file{};
  /// Either all three or none.
  std::filesystem::path tls_ca{};
  std::filesystem::path tls_cert{};
  std::filesystem::path tls_key{};

  [[nodiscard]] bool has_discovery() const {
    return !seeds.empty() || dns || multicast;
  }
};

/// How clients connect.
struct access_config {
  /// Either both or none. With none, HTTP and WebSocket work without TLS.
  std::filesystem::path tls_cert{};
  std::filesystem::path tls_key{};
  net::address_rules addresses{};
  std::filesystem::path metrics_token_file{}; // empty: only operators

  [[nodiscard]] bool tls() const { return !tls_cert.empty(); }
};

struct backup_config {
  /// See storage/files/store_url.hpp. Empty: no regular backups.
  std::string to{};
  backups::policy rules{};
  backups::cipher key{};
};

/// All options of a node.
struct config {
  std::filesystem::path data = "caucus-data";
  std::string host = "127.0.0.1";
  std::uint16_t port = 8080;
  /// 0 to 1023. Not set: the data folder or the cluster decides.
  std::optional<std::uint16_t> node{};
  resources allowed{}; // no option: `parse` reads it from the system
  sizing sizes{};
  std::string min_free{}; // see `min_free_of`
  std::string
    files{}; // see storage/files/store_url.hpp; empty: in the data folder
  bool check_config = false;
  bool repair = false;
  bool trusts_clock = false;
  std::string log_level = "info";
  access_config access{};
  backup_config backup{};
  cluster_config cluster{};
  outbound_proxy proxy{};
  std::vector<net::network> outbound_deny{};
  given_settings settings{};
  std::string initial_registration{};
};

/// The result of `parse`: a configuration, or the exit code of the program (0
/// after --help or --version, 2 after an error, which was printed).
struct parsed {
  std::optional<config> value;
  int exit_code = 0;
};

/// Reads and checks all options, and replaces each zero by its default. Prints
/// help to stdout and errors to stderr. Main thread, once.
[[nodiscard]] parsed parse(int argc, const char* const* argv);

} // namespace caucus::node
