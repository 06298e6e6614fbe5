// The composition root: creates every part of the node, and ends them in order.
#pragma once

#include "actors/cluster/control/controller.hpp"
#include "actors/cluster/link/link_manager.hpp"
#include "actors/cluster/link/remoting.hpp"
#include "actors/connection/connection.hpp"
#include "actors/delivery/push/push_stats.hpp"
#include "actors/messages/interfaces.hpp"
#include "actors/runtime/pinned.hpp"
#include "actors/runtime/supervisor.hpp"
#include "actors/services/disk_stats.hpp"
#include "actors/services/services.hpp"
#include "apps/caucusd/api/http_frontend.hpp"
#include "apps/caucusd/bootstrap/neighbours.hpp"
#include "apps/caucusd/config/config.hpp"
#include "apps/caucusd/data_folder/identity.hpp"
#include "apps/caucusd/file_limit.hpp"
#include "apps/caucusd/metrics/metrics.hpp"
#include "apps/caucusd/metrics/refreshed_text.hpp"
#include "apps/caucusd/settings/node_settings.hpp"
#include "auth/issuer.hpp"
#include "auth/key_registry.hpp"
#include "auth/token.hpp"
#include "cluster/control_duty.hpp"
#include "net/discovery/discovery.hpp"
#include "net/outbound/request_maker.hpp"
#include "net/socket/server.hpp"
#include "storage/rocks/database.hpp"
#include "storage/search/node_index.hpp"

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

/// How a node that waits for a cluster keeps in touch with its process.
struct wait_hooks {
  std::function<void()> on_waiting; // the client port answers from now on
  std::function<bool()> stopped;    // whether the process must stop
};

/// The listen address and TLS configuration for cluster links.
[[nodiscard]] remoting_options remoting_of(const cluster_config& cluster);

/// A running node. Main thread only.
///
/// Call `start`, and at the end `stop`. The order of the members matters (see
/// node.cpp): the store and the sockets outlive the actor system, and the
/// actor system outlives the units.
class node {
public:
  node(config options, std::unique_ptr<storage::database> db,
       file_shares open_files);
  ~node();
  node(const node&) = delete;
  node& operator=(const node&) = delete;

  /// Joins or founds a cluster if the folder is new. Then creates the actors,
  /// from the disk upwards, and serves sockets last. Returns a one-line message
  /// if it fails; then do not call `stop`.
  [[nodiscard]] std::string start(const wait_hooks& hooks);

  /// Hands over shards, sends clients away and ends the actors. Takes a few
  /// seconds at most. The destructor closes the store.
  void stop();

  /// The client port, after `start`.
  [[nodiscard]] std::uint16_t port() const noexcept { return port_; }
  /// The beginning of the client port's URL.
  [[nodiscard]] std::string scheme() const {
    return options_.access.tls() ? "https://" : "http://";
  }

  /// Reads the certificate for clients, the key files of options, the
  /// cluster's secret and the metrics token again, and logs whether they can be
  /// used. If not, the old ones stay. Returns false if there are no such files.
  bool reload();

  /// Logs the setup link, unless it has been used. Returns false if the node
  /// cannot tell yet: call it again then.
  [[nodiscard]] bool announce_setup() const;

  /// The node's number in the cluster, after `start`.
  [[nodiscard]] std::uint16_t number() const noexcept {
    return services_->actors.node.value();
  }

  /// Whether the cluster has removed this node, which then stops. Any thread.
  [[nodiscard]] bool removed() const noexcept { return removed_; }

private:
  struct core_actor {
    caf::strong_actor_ptr handle;
    std::string name;
  };

  // node_join.cpp
  void find_identity(const wait_hooks& hooks);
  std::string check_folder();
  void start_discovery();
  void open_cluster_port();
  void close_cluster_port();
  void join(const wait_hooks& hooks);
  void complete_proposal(cluster::initial_cluster& draft) const;
  void found_cluster(const cluster::founding_vote& vote);
  void begin_cluster(node_id self, cluster_id id);
  [[nodiscard]] std::shared_ptr<node_settings>
  make_settings(std::shared_ptr<const auth::token_authority> tokens,
                cluster_map map) const;
  void load_secret();
  void load_settings();
  [[nodiscard]] std::string data_folder() const;
  /// Changes when discovery learns a better one. Any thread.
  [[nodiscard]] cluster::node_address address() const;
  [[nodiscard]] std::string page_url() const;

  [[nodiscard]] net::server_options make_server_options() const;
  struct found_on_disk;
  void load(found_on_disk& out) const;
  // `start_all` calls the others
  void start_all(found_on_disk found);
  void start_disk(unix_ms horizon_ms);
  void start_backups();
  void start_search();
  void start_pusher();
  void start_webhooks();
  void start_shards(std::vector<shard_log> logs);
  void start_jobs();
  void start_sockets();
  void start_cluster();
  void connect_metrics(controller_deps& deps);
  void start_store_monitor();
  void start_disk_guard();
  void start_accounts();
  void start_health_monitor(bool is_empty);
  void obey(const parsed_settings& values, const setting_rows& changed);
  void replace_relying_party(const std::optional<auth::oidc::options>& oidc);
  void open_cluster();
  void leave(std::string_view event = "removed",
             std::string_view reason = "the cluster has removed this node");

  /// Registers an actor that lives as long as the node. The log shows its name.
  template <class Handle>
  Handle keep(Handle handle) {
    core_.push_back(
      {caf::actor_cast<caf::strong_actor_ptr>(handle), name_of(handle)});
    return handle;
  }

  // node_rollback.cpp
  void start_rollback_detector();
  void write_disk_reports(std::stop_token stop);

  // node_metrics.cpp
  void start_metrics();
  void append_identity(std::string& out) const;
  void append_state(std::string& out) const;
  [[nodiscard]] std::string metrics_text();

  void hand_over();
  void send_clients_away();
  void end_actors();

  config options_;
  identity identity_;
  remoting_options remoting_;
  std::string remoting_problem_; // a one-line message
  std::unique_ptr<storage::database> db_;
  file_shares open_files_;
  std::unique_ptr<search::node_index> index_;
  std::optional<refreshed_text> store_sizes_; // from `start` on
  cluster_gauges gauges_;
  synchronized<std::string> health_metrics_; // empty before the first report
  certificate_gauges certificates_;
  unix_ms started_ms_ = 0;
  std::uint64_t min_free_ = 0; // bytes
  http_frontend frontend_;
  std::unique_ptr<net::server> server_;
  std::shared_ptr<auth::issuer_registry> issuers_
    = std::make_shared<auth::issuer_registry>();
  std::shared_ptr<auth::key_registry> keys_
    = std::make_shared<auth::key_registry>();
  std::shared_ptr<auth::token_refusals> refusals_; // null before `start`
  std::shared_ptr<const auth::token_authority> tokens_;
  std::shared_ptr<disk_stats> log_stats_ = std::make_shared<disk_stats>();
  std::shared_ptr<disk_stats> apply_stats_ = std::make_shared<disk_stats>();
  std::shared_ptr<disk_stats> horizon_stats_ = std::make_shared<disk_stats>();
  std::shared_ptr<push_stats> push_stats_ = std::make_shared<push_stats>();
  std::shared_ptr<node_settings> settings_;
  synchronized<std::shared_ptr<const outbound::request_maker>> push_maker_;
  synchronized<std::shared_ptr<const outbound::fcm_account>> fcm_account_;
  caf::actor_system_config caf_config_;
  std::unique_ptr<caf::actor_system> system_;
  std::vector<std::unique_ptr<io_unit>> units_;
  services_ptr services_ = std::make_shared<node_services>();
  std::shared_ptr<user_quotas> user_quotas_
    = std::make_shared<user_quotas>(net::quota{});
  std::vector<std::shared_ptr<net::session_acceptor>> acceptors_;
  /// Long-lived actors, the disk's first. They end in the reverse order.
  std::vector<core_actor> core_;
  supervisor_actor supervisor_;
  accounts_actor accounts_;
  relying_party_actor relying_party_;         // null: no single sign-on
  std::unique_ptr<net::discovery> discovery_; // null: no cluster port
  std::optional<neighbours> neighbours_;      // likewise
  std::jthread neighbour_watch_;
  std::jthread disk_report_writer_;
  link_manager_actor keeper_;
  store_monitor_actor store_monitor_;
  gate_actor gate_;
  synchronized<gate_parts> gate_parts_;
  std::uint16_t gate_port_ = 0; // 0: the gate is not open
  std::uint16_t port_ = 0;
  std::atomic<bool> removed_{false};
};

} // namespace caucus::node
