// The options of a node. A flag overrides the `CAUCUS_*` environment, and the
// environment overrides the file.
#pragma once

#include "auth/issuer.hpp"
#include "auth/oidc/options.hpp"
#include "model/directory_mode.hpp"
#include "model/ids.hpp"
#include "model/limits.hpp"
#include "model/limits/feed.hpp"
#include "model/limits/files.hpp"
#include "model/limits/jobs.hpp"
#include "model/registration.hpp"
#include "net/admission/client_address.hpp"
#include "net/http/allowed_origins.hpp"
#include "support/host_port.hpp"

#include <cstddef>
#include <cstdint>
#include <filesystem>
#include <optional>
#include <string>
#include <vector>

namespace caucus::node {

// config.cpp describes each option, as `caucusd --help` prints it.

/// How this node finds other nodes and connects to them. Without `listen`, it
/// starts a cluster of its own, and no other node can join.
struct cluster_config {
  std::optional<host_port> listen{};
  std::string advertise{}; // HOST:PORT
  std::string client_url{};
  std::string name = "caucus"; // not a secret
  bool bootstrap = false;
  std::vector<std::string> seeds{}; // HOST:PORT each
  std::optional<host_port> dns{};
  std::optional<host_port> multicast{};
  std::string interface {};
  /// Either all three or none. With none, links work on loopback only.
  std::filesystem::path tls_ca{};
  std::filesystem::path tls_cert{};
  std::filesystem::path tls_key{};
};

/// How clients connect and log in.
struct access_config {
  /// Either both or none. With none, HTTP and WebSocket work without TLS.
  std::filesystem::path tls_cert{};
  std::filesystem::path tls_key{};
  std::vector<auth::issuer_options> issuers{};
  std::optional<auth::oidc::options> oidc{};
  client_limits limits{};
  net::address_rules addresses{};
  net::allowed_origins origins{};
  std::optional<registration> registering{}; // not set: `mode` decides
  bool members_invite = false;
  directory_mode directory = directory_mode::all;
  right_set denied_rights{}; // by default
  bool restricts_provider_users = false;
  std::filesystem::path metrics_token_file{}; // empty: only operators

  /// With external issuers, only they create accounts, unless told otherwise.
  [[nodiscard]] registration mode() const {
    return registering.value_or(
      issuers.empty() && !oidc ? registration::open : registration::closed);
  }
  [[nodiscard]] bool tls() const { return !tls_cert.empty(); }
  /// Whether there are files to read again on SIGHUP.
  [[nodiscard]] bool reloads() const {
    return tls() || !issuers.empty() || !metrics_token_file.empty();
  }
};

/// How the node sends push notifications to users who are away.
struct push_config {
  std::string contact{};
  std::string fcm{};
  std::string apns{};
  /// Any user can name a private address: set this only if you trust all users.
  bool private_addresses = false;
  /// The same for webhooks and checks alone, which users cannot add.
  bool private_webhooks = false;
};

/// All options of a node.
struct config {
  std::filesystem::path data = "caucus-data";
  std::string host = "127.0.0.1";
  std::uint16_t port = 8080;
  /// 0 to 1023. Not set: the data folder or the cluster decides.
  std::optional<std::uint16_t> node{};
  // `parse` replaces 0 by the default for this machine.
  std::size_t io_threads = 0;
  std::size_t worker_threads = 0;
  std::size_t reader_threads = 0;
  std::size_t account_threads = 0;
  std::size_t block_cache_mib = 64;
  std::string min_free{}; // see `min_free_of`
  std::string files{};    // see files/store_url.hpp; empty: in the data folder
  int feed_days = limits::feed_days_default;
  bool search = true;
  std::chrono::seconds purge_interval = limits::purge_interval_default;
  std::uint64_t max_file = limits::max_file_default;     // 0: no uploads
  std::uint64_t file_quota = limits::file_quota_default; // 0: no limit
  std::chrono::seconds keep_messages{};                  // 0: for ever
  std::chrono::seconds stream_silence = limits::stream_silence;
  bool repair = false;
  std::string log_level = "info";
  access_config access{};
  cluster_config cluster{};
  push_config push{};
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
