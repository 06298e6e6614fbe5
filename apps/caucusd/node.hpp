// The composition root: gives `node_core` its sockets, threads and data
// directory, and shuts them down in order.
#pragma once

#include "actors/cluster/link/link_manager.hpp"
#include "actors/cluster/link/remoting.hpp"
#include "actors/messages/interfaces.hpp"
#include "actors/runtime/pinned.hpp"
#include "actors/services/services.hpp"
#include "apps/caucusd/api/http_frontend.hpp"
#include "apps/caucusd/bootstrap/neighbours.hpp"
#include "apps/caucusd/config/config.hpp"
#include "apps/caucusd/data_directory/identity.hpp"
#include "apps/caucusd/destination_filter.hpp"
#include "apps/caucusd/health/certificate_watch.hpp"
#include "apps/caucusd/metrics/metrics.hpp"
#include "apps/caucusd/metrics/refreshed_text.hpp"
#include "apps/caucusd/node_core.hpp"
#include "cluster/control_planner.hpp"
#include "net/discovery/discovery.hpp"
#include "net/socket/server.hpp"
#include "storage/rocks/database.hpp"
#include "support/expected.hpp"

#include <caf/actor_system.hpp>
#include <caf/actor_system_config.hpp>

#include <atomic>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <thread>
#include <vector>

namespace caucus::node {

/// Callbacks used while the node is waiting for a cluster.
struct wait_hooks {
  std::function<void()> on_waiting; // called once the client port serves
  std::function<bool()> stopped;    // whether the process must stop
};

/// The listen address and TLS configuration for connections between nodes.
[[nodiscard]] remoting_options remoting_of(const cluster_config& cluster);

/// A running node. Use it only on the main thread: call `start`, then `stop`.
///
/// Member order matters (see node.cpp): the database and the sockets must
/// outlive the actor system, which must outlive the `io_unit`s.
class node {
public:
  node(config options, std::unique_ptr<storage::database> db);
  ~node();
  node(const node&) = delete;
  node& operator=(const node&) = delete;

  /// Joins or bootstraps a cluster if the data directory is new, starts the
  /// actors, and then serves clients. After a failure, `stop` must not be
  /// called.
  expected<void> start(const wait_hooks& hooks);

  /// Transfers shard leadership, disconnects clients and stops the actors.
  /// Takes a few seconds at most. The destructor closes the database. Fails if
  /// database files were deleted, and their data could not be saved.
  expected<void> stop();

  /// The client port, after `start`.
  [[nodiscard]] std::uint16_t port() const noexcept { return port_; }
  /// The URL scheme of the client port, including `://`.
  [[nodiscard]] std::string scheme() const {
    return options_.access.tls() ? "https://" : "http://";
  }

  /// Reloads the TLS certificates, credential files named in
  /// options, the cluster secret and the metrics token, and logs each result.
  /// If a file is invalid, its previous content stays in use. Returns false if
  /// there is nothing to reload.
  bool reload();

  /// Reloads the TLS certificates whose files have changed, or with `always`,
  /// all of them. Returns false if it has tried none.
  bool reload_certificates(bool always = false);

  /// Logs the one-time URL that creates the first operator, if it is still
  /// unused. Returns false if that is not known yet, in which case the caller
  /// should retry.
  [[nodiscard]] bool announce_setup() const;

  /// The node's number in the cluster, after `start`.
  [[nodiscard]] std::uint16_t number() const noexcept {
    return services_->actors.node.value();
  }

  [[nodiscard]] const services_ptr& services() const { return services_; }

  /// Whether this node is shutting down because it had to leave the cluster.
  /// Thread safe.
  [[nodiscard]] bool removed() const noexcept { return removed_; }

private:
  // Defined in node_join.cpp.
  void find_identity(const wait_hooks& hooks);
  expected<void> check_directory();
  void start_discovery();
  void open_cluster_port();
  void close_cluster_port();
  void join(const wait_hooks& hooks);
  void complete_proposal(cluster::initial_cluster& proposal) const;
  void bootstrap_cluster(const cluster::bootstrap_vote& vote);
  void begin_cluster(node_id self, cluster_id id);
  [[nodiscard]] std::string load_secret();
  /// This node's advertised addresses, which discovery may update. Thread safe.
  [[nodiscard]] cluster::node_address address() const;
  [[nodiscard]] std::string page_url() const;

  [[nodiscard]] net::server_options make_server_options() const;
  [[nodiscard]] environment make_environment();
  void open_cluster();
  void leave(std::string_view event, std::string_view reason);

  // Defined in node_rollback.cpp.
  void write_disk_reports(std::stop_token stop);

  // Defined in node_metrics.cpp.
  void start_metrics();
  void connect_metrics(environment& outside);
  [[nodiscard]] certificate_watch::certificates loaded_certificates() const;
  [[nodiscard]] cluster::node_measurements measure_health() const;
  void append_identity(std::string& out) const;
  void append_state(std::string& out) const;
  [[nodiscard]] std::string metrics_text();

  void transfer_leaderships();
  void drain_clients();
  void end_actors();

  config options_;
  certificate_watch client_certificate_
    = certificate_watch::for_clients(options_);
  certificate_watch cluster_certificate_
    = certificate_watch::for_cluster(options_);
  identity identity_;
  remoting_options remoting_;
  expected<void> remoting_configured_; // `start` reports the error
  std::unique_ptr<storage::database> db_;
  std::optional<refreshed_text> store_sizes_; // set by `start`
  cluster_gauges gauges_;
  synchronized<std::string> health_metrics_; // empty before the first report
  unix_ms started_ms_ = 0;
  std::uint64_t min_free_ = 0; // bytes
  http_frontend frontend_;
  std::unique_ptr<net::server> server_;
  destination_filter destinations_{options_.outbound_deny,
                                   options_.cluster.client_url};
  caf::actor_system_config caf_config_;
  std::unique_ptr<caf::actor_system> system_;
  std::vector<std::unique_ptr<io_unit>> units_;
  services_ptr services_ = std::make_shared<node_services>();
  std::optional<node_core> core_;             // set by the constructor
  std::unique_ptr<net::discovery> discovery_; // null: no cluster port
  std::optional<neighbours> neighbours_;      // empty: no cluster port
  std::jthread neighbour_watch_;
  std::jthread disk_report_writer_;
  gate_actor gate_;
  synchronized<gate_parts> gate_parts_;
  std::uint16_t gate_port_ = 0; // 0 while the cluster port is closed
  std::uint16_t port_ = 0;
  std::atomic<bool> removed_{false};
};

} // namespace caucus::node
