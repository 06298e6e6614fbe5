// Starts and connects a node's actors, for both caucusd and the simulator.
#pragma once

#include "actors/cluster/control/controller.hpp"
#include "actors/cluster/link/link_manager.hpp"
#include "actors/connection/connection.hpp"
#include "actors/runtime/supervisor.hpp"
#include "actors/services/disk_stats.hpp"
#include "apps/caucusd/api/http_frontend.hpp"
#include "apps/caucusd/config/config.hpp"
#include "apps/caucusd/data_directory/identity.hpp"
#include "auth/issuer.hpp"
#include "cluster/health/health.hpp"
#include "cluster/health/node_checker.hpp"
#include "net/outbound/request_maker.hpp"
#include "storage/search/node_index.hpp"

namespace caucus::node {

/// What a node's actors use of the outside world, besides their database. The
/// functions must be thread safe.
struct environment {
  /// Provides the scheduler and the monotonic clock.
  caf::actor_system* system = nullptr;
  std::vector<io_unit*> io_threads{};
  wall_clock now{};
  std::function<std::uint64_t()> random{};
  std::function<std::unique_ptr<outbound::sender>(outbound::sender_options)>
    new_http_sender{};

  std::function<dialer_actor()> new_dialer{};
  std::function<cluster::node_address()> own_address{};
  std::function<std::vector<std::string>()> discover_addresses{};
  /// Stops the node, which may no longer be part of its cluster.
  std::function<void(std::string_view event, std::string_view reason)> leave{};

  /// Without a data directory, there is no search index and no file store, and
  /// audit records go only to the log.
  bool has_data_directory = true;
  std::function<expected<void>(const std::string&)> store_token_keys{};
  std::function<std::optional<std::uint64_t>()> free_disk_bytes{};
  std::uint64_t min_free_bytes = 0;

  http_frontend* frontend = nullptr;
  std::function<std::string()> page_url{};
  std::function<std::uint32_t()> count_connections{};
  std::function<std::string()> metrics{};
  /// Measures the client port and the certificates.
  std::function<cluster::node_measurements()> measure
    = [] { return cluster::node_measurements{}; };
  std::function<void(const parsed_settings&)> on_settings = [](auto&) {};
  std::function<void(const cluster::health_report&)> on_health = [](auto&) {};
  std::function<void(const node_report&, const cluster_map&)> on_report{};
};

/// The counters for /metrics that are not in `node_services`.
struct core_stats {
  std::shared_ptr<disk_stats> log = std::make_shared<disk_stats>();
  std::shared_ptr<disk_stats> high_water_mark = std::make_shared<disk_stats>();
  std::vector<std::shared_ptr<disk_stats>> appliers;
  std::shared_ptr<push_stats> pushes = std::make_shared<push_stats>();
  std::shared_ptr<auth::token_rejections> rejections;
};

/// Throws `bad_setting`.
[[nodiscard]] std::shared_ptr<node_settings>
make_settings(const config& options, node_id self,
              std::shared_ptr<const auth::token_authority> tokens,
              cluster_map map, unix_ms now = 0);

/// A node without its sockets. Use it only on the main thread.
class node_core {
public:
  /// `options` and `db` must outlive this object.
  node_core(const config& options, storage::database& db, services_ptr services,
            environment outside);

  /// Reads what the actors need from disk, and throws on failure. Starts no
  /// actor, so there is nothing to undo. `secret` holds the signing keys.
  void load(identity self, const std::string& secret);
  void start();
  /// Stops serving HTTP, applying settings and supervising the actors.
  void close();
  /// Call after `close`. Does not wait for the actors to exit.
  void end_actors();

  /// One for each I/O thread.
  [[nodiscard]] const auto& acceptors() const { return acceptors_; }
  /// Null without a cluster port.
  [[nodiscard]] const auto& link_manager() const { return link_manager_; }
  /// Null before `load`.
  [[nodiscard]] node_settings* settings() const { return settings_.get(); }
  [[nodiscard]] const auth::token_authority& tokens() const { return *tokens_; }
  [[nodiscard]] const search::node_index& index() const { return *index_; }
  [[nodiscard]] const core_stats& stats() const { return stats_; }

private:
  struct core_actor {
    caf::strong_actor_ptr handle;
    std::string name;
  };

  void load_keys(const std::string& secret);
  void load_settings();
  void load_logs();
  void start_rollback_detector();
  void fill_services();
  void start_audit_log();
  void start_disk();
  void start_backups();
  void start_search();
  void start_pushers();
  void start_webhooks();
  void start_shards();
  void start_jobs();
  void start_relays();
  void start_cluster();
  void connect_metrics(controller_deps& deps);
  void start_store_monitor();
  void start_disk_guard();
  void start_accounts();
  void send_first_ticks();
  void apply_settings(const parsed_settings& values,
                      const setting_rows& changed);
  void replace_relying_party(const std::optional<auth::oidc::options>& oidc);
  [[nodiscard]] std::unique_ptr<outbound::sender> start_provider_sender() const;
  [[nodiscard]] std::uint32_t random_seed() const;

  /// Registers a supervised actor that lives as long as the node.
  template <class Handle>
  Handle keep(Handle handle) {
    supervised_.push_back(
      {caf::actor_cast<caf::strong_actor_ptr>(handle), name_of(handle)});
    return handle;
  }

  const config& options_;
  storage::database* const db_;
  const services_ptr services_;
  const environment outside_;
  caf::actor_system* const system_ = outside_.system;
  identity identity_;
  unix_ms high_water_mark_ms_ = 0;
  std::vector<shard_log> logs_; // by shard, until the replicas start
  std::unique_ptr<search::node_index> index_;
  std::shared_ptr<auth::issuer_registry> issuers_
    = std::make_shared<auth::issuer_registry>();
  std::shared_ptr<auth::key_registry> keys_
    = std::make_shared<auth::key_registry>();
  std::shared_ptr<const auth::token_authority> tokens_;
  core_stats stats_;
  std::shared_ptr<node_settings> settings_;
  synchronized<std::shared_ptr<const outbound::request_maker>> push_maker_;
  synchronized<std::shared_ptr<const outbound::fcm_account>> fcm_account_;
  std::shared_ptr<user_quotas> user_quotas_
    = std::make_shared<user_quotas>(net::quota{});
  std::vector<std::shared_ptr<net::connection_acceptor>> acceptors_;
  /// Long-lived actors in start order. They are stopped in reverse order.
  std::vector<core_actor> supervised_;
  supervisor_actor supervisor_;
  accounts_actor accounts_;
  relying_party_actor relying_party_; // null: no single sign-on
  link_manager_actor link_manager_;
  store_monitor_actor store_monitor_;
};

} // namespace caucus::node
