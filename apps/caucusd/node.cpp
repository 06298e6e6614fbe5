// Starts and stops a node. Storage starts first, and client sockets last.
//
// The shutdown order was determined by experiment with CAF 0.18.7:
// 1. Stop accepting, transfer shard leadership, and disconnect the clients.
// 2. Stop the actors. Some run on the I/O threads, which must outlive them.
// 3. Stop the I/O threads, and destroy their CAF execution units (`io_unit`).
// 4. Destroy the actor system, and finally the resources that it used.
#include "apps/caucusd/node.hpp"

#include "actors/accounts/accounts.hpp"
#include "actors/accounts/sso/jwks_fetcher.hpp"
#include "actors/accounts/sso/relying_party.hpp"
#include "actors/backup/backup.hpp"
#include "actors/backup/backup_source.hpp"
#include "actors/cluster/control/controller.hpp"
#include "actors/cluster/control/rebalancer.hpp"
#include "actors/cluster/link/link_manager.hpp"
#include "actors/connection/connection.hpp"
#include "actors/delivery/broker.hpp"
#include "actors/delivery/fanout/relay.hpp"
#include "actors/delivery/push/pusher.hpp"
#include "actors/files/transfers.hpp"
#include "actors/integrations/checks/checker.hpp"
#include "actors/integrations/webhooks/webhooks.hpp"
#include "actors/maintenance/jobs/purge_coordinator.hpp"
#include "actors/maintenance/jobs/purger.hpp"
#include "actors/maintenance/maintenance.hpp"
#include "actors/messages/type_ids.hpp"
#include "actors/previews/previewer.hpp"
#include "actors/reading/reader.hpp"
#include "actors/replica/disk_writers.hpp"
#include "actors/replica/replica.hpp"
#include "actors/replica/snapshot_transfer.hpp"
#include "actors/runtime/blocking.hpp"
#include "actors/runtime/scheduler.hpp"
#include "actors/search/indexer.hpp"
#include "actors/sequencer/sequencer.hpp"
#include "actors/services/event_writer.hpp"
#include "actors/shard/outbox/outbox_worker.hpp"
#include "actors/shard/routing/client_routes.hpp"
#include "actors/shard/routing/router.hpp"
#include "actors/shard/shard.hpp"
#include "apps/caucusd/clock.hpp"
#include "apps/caucusd/config/config_checks.hpp"
#include "apps/caucusd/data_directory/disk_space.hpp"
#include "apps/caucusd/data_directory/identity.hpp"
#include "apps/caucusd/log.hpp"
#include "auth/group_id.hpp"
#include "model/limits.hpp"
#include "model/limits/memory.hpp"
#include "storage/files/directory_store.hpp"
#include "storage/files/store_url.hpp"
#include "support/encoding/json_escape.hpp"
#include "support/parsed_url.hpp"
#include "support/stop_with.hpp"
#include "web/web_assets.hpp"

#include <boost/asio/io_context.hpp>
#include <boost/asio/post.hpp>
#include <caf/scoped_actor.hpp>
#include <spdlog/spdlog.h>

#include <algorithm>
#include <chrono>
#include <csignal>
#include <filesystem>
#include <map>
#include <random>
#include <ranges>
#include <string_view>
#include <unistd.h>
#include <utility>

namespace caucus::node {

namespace {

using namespace std::chrono_literals;

/// The reconnect delay sent to clients on shutdown.
constexpr std::uint32_t come_back_ms = 1000;
/// How long clients have to respond to the close frame.
constexpr auto close_grace = 2s;

void configure_actors(caf::actor_system_config& cfg, const config& settings) {
  load_scheduler(cfg);
  cfg.set("caf.scheduler.max-threads", settings.sizes.worker_threads);
  cfg.set("caf.scheduler.max-throughput", limits::actor_messages_per_turn);
  // Enable CAF's per-actor metrics. Connection actors are excluded, because
  // CAF's metrics would add a clock read and three counter updates to every
  // delivery.
  cfg.set("caf.metrics-filters.actors.includes",
          std::vector<std::string>{
            "router", "shard", "conversation", "presence", "sequencer",
            "replica", "log_writer", "applier", "reader", "relay", "broker",
            "link", "accounts", "outbox_worker", "pusher", "webhooks",
            "checker", "relying_party", "transfers"});
}

/// Logs failed cluster port handshakes. Rate-limited, because unauthenticated
/// peers can cause any number of them.
class handshake_log {
public:
  void operator()(const std::string& peer, const std::string& reason) {
    const auto now = std::chrono::steady_clock::now();
    if (now < next_line_)
      return;
    next_line_ = now + limits::discovery_say_interval;
    spdlog::warn("msg=handshake_failed address={} reason=\"the peer does not "
                 "have this node's cluster secret or CA\" tls=\"{}\"",
                 peer, reason);
    write_audit("msg=audit role=node op=node.connect address=" + peer
                + " outcome=forbidden");
  }

private:
  std::chrono::steady_clock::time_point next_line_{};
};

std::uint32_t random_seed() {
  return static_cast<std::uint32_t>(random_number());
}

/// Replaces each string "Caucus" in the web app manifest with the server name.
std::string rename_app(std::string manifest, const std::string& name) {
  constexpr std::string_view placeholder = R"("Caucus")";
  std::string quoted{'"'};
  append_json_escaped(quoted, name);
  quoted += '"';
  for (auto at = manifest.find(placeholder); at != std::string::npos;
       at = manifest.find(placeholder, at + quoted.size()))
    manifest.replace(at, placeholder.size(), quoted);
  return manifest;
}

std::optional<net::static_file> find_asset(std::string_view path,
                                           const live_settings& settings) {
  const auto* found = web::find(path);
  if (found == nullptr)
    return std::nullopt;
  if (path == "/app.webmanifest")
    if (const auto name = settings.welcome.get().server_name; !name.empty())
      return net::static_file{.content_type = found->content_type,
                              .etag = {},
                              .bytes = {},
                              .generated
                              = rename_app(std::string{found->bytes}, name)};
  return net::static_file{found->content_type, found->etag, found->bytes,
                          found->gzipped, found->is_immutable};
}

/// Starts an SSRF-filtered HTTP client for user-supplied URLs. `filter` and
/// `services` must outlive it.
std::unique_ptr<outbound::sender>
start_filtered_sender(outbound::sender_options sender,
                      destination_filter& filter,
                      const node_services& services) {
  sender.is_denied = [&filter, allows_own = sender.private_addresses,
                      &services](const std::string& ip) {
    const auto map = services.settings.map.get();
    const auto now = std::chrono::steady_clock::now().time_since_epoch() / 1ms;
    return filter.is_denied(ip)
           || (!allows_own() && filter.is_own(ip, map.get(), now));
  };
  return outbound::start_sender(std::move(sender));
}

/// The operator configures an identity provider's URL, so private addresses are
/// allowed.
std::unique_ptr<outbound::sender> start_provider_sender(const config& options) {
  return outbound::start_sender({.private_addresses = [] { return true; },
                                 .proxy = options.proxy,
                                 .has_operator_urls = true});
}

/// Logs connections to other nodes. Only state changes are logged, because a
/// dead peer is redialled continuously.
class link_log {
public:
  void operator()(const link_report& report) {
    const auto peer = report.peer.value();
    auto& last = last_[report.peer];
    if (report.up && !last.up)
      spdlog::info("msg=link_up peer={} epoch={}{}", peer, report.epoch,
                   report.via
                     ? fmt::format(" via={} reason=\"the peer cannot be "
                                   "reached directly: check the network\"",
                                   report.via->value())
                     : std::string{});
    else if (!report.up && (last.up || last.problem != report.problem))
      spdlog::info("msg=link_down peer={} reason=\"{}\"", peer, report.problem);
    last = report;
  }

private:
  std::map<node_id, link_report> last_;
};

void set_memory_limits(node_services& services, const config& options) {
  const auto memory = options.allowed.memory_bytes;
  const auto& links = services.actors.links;
  services.cache_percent = options.sizes.cache_percent;
  links.send_memory->size = std::max<std::size_t>(
    memory / limits::link_memory_divisor, limits::link_bytes_hard);
  links.result_memory->size = memory / limits::partial_result_memory_divisor;
}

} // namespace

remoting_options remoting_of(const cluster_config& cluster) {
  remoting_options out;
  if (cluster.listen) {
    out.host = cluster.listen->host;
    out.port = cluster.listen->port;
  }
  out.tls = {cluster.tls_ca.string(), cluster.tls_cert.string(),
             cluster.tls_key.string()};
  if (!cluster.secret_file.empty())
    out.tls.secrets
      = std::make_shared<cluster_secrets>(cluster.secret_file.string());
  out.on_handshake_failure = handshake_log{};
  return out;
}

node::node(config options, std::unique_ptr<storage::database> db)
  : options_(std::move(options)), remoting_(remoting_of(options_.cluster)),
    db_(std::move(db)),
    server_(std::make_unique<net::server>(
      make_server_options(), frontend_, [this](std::string_view path) {
        return find_asset(path, services_->settings);
      })) {
  configure_actors(caf_config_, options_);
  if (options_.cluster.listen)
    remoting_configured_ = configure_remoting(caf_config_, remoting_);
  system_ = std::make_unique<caf::actor_system>(caf_config_);
}

net::server_options node::make_server_options() const {
  return {options_.host,
          options_.port,
          options_.sizes.io_threads,
          options_.sizes.files.connections,
          {options_.access.tls_cert.string(), options_.access.tls_key.string()},
          {}, // `node::obey` sets client limits and allowed origins later
          options_.access.addresses,
          {},
          options_.cluster.client_url.starts_with("https://"),
          options_.allowed.memory_bytes * limits::buffer_memory_percent / 100};
}

node::~node() {
  if (options_.cluster.listen)
    end_remoting(*system_);
}

// -- starting -----------------------------------------------------------------

/// The data that the actors need from disk. `start` loads it before the first
/// actor exists, so that there is nothing to undo if loading fails.
struct node::found_on_disk {
  unix_ms high_water_mark_ms = 0;
  std::vector<shard_log> logs{}; // by shard
};

expected<void> node::start(const wait_hooks& hooks) {
  found_on_disk found;
  try {
    port_ = server_->bind().value();
    start_metrics();
    find_identity(hooks);
    load(found);
    start_rollback_detector();
  } catch (const std::exception& why) {
    close_cluster_port();
    return unexpected{why.what()};
  }
  start_all(std::move(found));
  for (const auto& replica : services_->actors.replicas)
    // Starts the replica, now that `services` is fully initialised.
    caf::anon_send(replica, caf::tick_atom_v);
  caf::anon_send(services_->actors.controller, caf::tick_atom_v);
  caf::anon_send(store_monitor_, caf::tick_atom_v);
  caf::anon_send(services_->actors.backup, caf::tick_atom_v);
  caf::anon_send(services_->actors.maintenance, caf::tick_atom_v);
  caf::anon_send(services_->actors.purger, caf::tick_atom_v);
  open_cluster();
  server_->start(acceptors_);
  return {};
}

void node::load(found_on_disk& out) const {
  const auto high_water_mark = load_high_water_mark(db_->node());
  if (!high_water_mark)
    stop_with(data_directory()
              + "the high-water mark for message ids is damaged");
  out.high_water_mark_ms = *high_water_mark;
  out.logs.resize(limits::raft_group_count);
  for (std::uint16_t i = 0; i < limits::raft_group_count; ++i) {
    auto& log = out.logs[i];
    if (auto status = db_->log().load(shard_id{i}, log); !status)
      stop_with(shard_label(i) + status.error().message + ". "
                + std::string{storage::damage_advice});
    if (log.replica != replica_id{} && node_of(log.replica) != identity_.node)
      stop_with(shard_label(i) + "the replica belongs to another node");
  }
}

void node::start_all(found_on_disk found) {
  services_->actors.node = identity_.node.value();
  set_memory_limits(*services_, options_);
  services_->now = now_ms;
  services_->settings.directory_version
    = storage::load_cluster_version(db_->node());
  services_->settings.set(settings_->get().values);
  services_->settings.welcome.set(settings_->get().values.welcome);
  if (options_.cluster.listen)
    services_->settings.map_lease_end = 0;
  // Publish the stored cluster metadata first, because replicas need the
  // cluster version as they start.
  if (identity_.map.version != 0)
    services_->settings.map.put(identity_.map);
  const bool is_empty = std::ranges::all_of(
    found.logs, [](const auto& log) { return log.replica == replica_id{}; });
  start_disk(found.high_water_mark_ms);
  start_backups();
  start_search();
  start_pushers();
  start_webhooks();
  start_shards(std::move(found.logs));
  start_jobs();
  services_->actors.transfers
    = keep(spawn_transfers(*system_, services_, options_.data / "uploads"));
  services_->actors.jwks_fetcher = keep(spawn_jwks_fetcher(
    *system_, {services_, issuers_, start_provider_sender(options_)}));
  start_sockets();
  start_cluster(found.high_water_mark_ms);
  start_store_monitor();
  start_disk_guard();
  start_accounts();
  start_health_monitor(is_empty);
  supervisor_ = system_->spawn<supervisor_impl>(die);
  for (const auto& actor : core_)
    caf::anon_send(supervisor_, caf::monitor_atom_v, actor.handle, actor.name);
  settings_->listen(std::bind_front(&node::obey, this));
}

void node::start_disk(unix_ms high_water_mark_ms) {
  auto& db = *db_;
  services_->audit.sink = write_audit;
  // Write log events on a dedicated thread, because the log file may be on a
  // stalled disk.
  keep(spawn_blocking<event_writer_impl>(*system_, &services_->events,
                                         write_event));
  const auto new_reader = [&] {
    return keep(spawn_reader(*system_, &db.state(), &db.log(), die,
                             &services_->status.reads));
  };
  for (std::size_t i = 0; i < options_.sizes.reader_threads; ++i)
    services_->actors.readers.push_back(new_reader());
  services_->actors.background_reader = new_reader();
  auto mark_writer = keep(spawn_high_water_mark_writer(
    *system_, &db.node(), die, high_water_mark_stats_));
  for (std::size_t i = 0; i < options_.sizes.applier_threads; ++i) {
    apply_stats_.push_back(std::make_shared<disk_stats>());
    services_->actors.appliers.push_back(
      keep(spawn_applier(*system_, &db.writer(), apply_stats_.back(), die)));
  }
  services_->actors.log_writer
    = keep(spawn_log_writer(*system_, &db.log(), log_stats_, die));
  // Messages expire by the time in their ids, so a clock that is behind the
  // peers' clocks must not set that time.
  const auto id_clock
    = [now = services_->now, &clocks = services_->status.clocks] {
        return now() + std::max<unix_ms>(clocks.correction(), 0);
      };
  services_->actors.sequencer = keep(spawn_sequencer(
    *system_, {services_->actors.node, id_clock, high_water_mark_ms,
               mark_writer, &services_->events}));
  services_->actors.snapshot_source
    = keep(spawn_snapshot_source(*system_, &db.snapshots()));
  services_->actors.snapshot_fetch = keep(spawn_snapshot_fetch(
    *system_, services_->actors.links, services_->status, &db.snapshots(), die,
    options_.sizes.snapshot_bytes_per_second));
}

void node::start_backups() {
  const auto& given = options_.backup;
  const auto url = files::complete_url(given.to);
  services_->actors.backup_source = keep(spawn_backup_source(
    *system_, services_, db_.get(), options_.sizes.cache_percent));
  services_->actors.backup = keep(spawn_backup(
    *system_,
    {services_, identity_.cluster,
     url ? files::open_store(*url, services_->status.stopping, options_.proxy)
         : nullptr,
     given.key, given.rules, token_key_file(options_.data), &db_->node()}));
}

void node::start_search() {
  search::index_options options{options_.data / search::directory_name,
                                options_.sizes.files.search};
  options.has_room = [this] {
    return services_->status.space_level == disk_space_level::enough;
  };
  options.is_on = [this] { return services_->settings.get().has_search; };
  options.on_failure = [this](shard_id shard, const std::string& reason) {
    services_->events.add(log_level::warning, "index_failed",
                          {"shard", shard.value()},
                          "the search index will be rebuilt: " + reason);
  };
  index_ = std::make_unique<search::node_index>(db_->state(), options);
  keep(spawn_indexer(*system_, index_.get()));
  services_->actors.searcher
    = keep(spawn_reader(*system_, &db_->state(), &db_->log(), die,
                        &services_->status.reads, index_.get()));
}

void node::start_pushers() {
  const auto is_private_allowed
    = [this] { return services_->settings.get().push_private; };
  const auto failures
    = make_push_monitor(services_->status.problems, services_->events);
  for (std::size_t i = 0; i < options_.sizes.pusher_threads; ++i) {
    auto sender = outbound::with_fcm_tokens(
      [this] { return fcm_account_.get(); },
      start_filtered_sender({is_private_allowed, options_.proxy}, destinations_,
                            *services_),
      now_ms);
    services_->actors.pushers.push_back(keep(
      spawn_pusher(*system_, {services_->actors, services_->settings, failures,
                              services_->now, &db_->state(), std::move(sender),
                              [this] { return push_maker_.get(); }, push_stats_,
                              tokens_, random_seed(), i})));
  }
}

/// Webhooks have their own HTTP client, so slow endpoints do not delay push
/// notifications.
void node::start_webhooks() {
  const std::shared_ptr<outbound::sender> sender = outbound::start_sender(
    {.private_addresses
     = [this] { return services_->settings.get().allows_private_webhooks(); },
     .proxy = options_.proxy,
     .has_operator_urls = true});
  services_->actors.webhooks = keep(
    spawn_webhooks(*system_, {services_, sender, tokens_, random_seed()}));
  services_->actors.checker = keep(spawn_checker(*system_, services_, sender));
  // Link previews never use the outbound proxy or connect to private addresses.
  services_->actors.previewer = keep(spawn_previewer(
    *system_, start_filtered_sender({.allows_plain_http = true}, destinations_,
                                    *services_)));
}

/// Shard actors are registered last, so that they stop before their replicas.
void node::start_shards(std::vector<shard_log> logs) {
  for (std::uint16_t i = 0; i < limits::raft_group_count; ++i) {
    replica_deps deps;
    deps.services = services_;
    deps.snapshots = &db_->snapshots();
    deps.shard = shard_id{i};
    deps.found = std::move(logs[i]);
    deps.options.id = deps.found.replica;
    deps.options.seed = random_seed();
    deps.options.election = limits::raft_election;
    deps.options.heartbeat = limits::raft_heartbeat;
    deps.owner = services_->actors.shards.emplace_back(
      spawn_shard(*system_, services_, shard_id{i}));
    services_->actors.replicas.push_back(
      keep(spawn_replica(*system_, std::move(deps))));
  }
  services_->actors.outbox_worker
    = keep(spawn_outbox_worker(*system_, services_, random_seed()));
  services_->actors.router = keep(spawn_router(*system_, services_));
  for (const auto& shard : services_->actors.shards)
    keep(shard);
}

void node::start_jobs() {
  services_->actors.maintenance = keep(spawn_maintenance(
    *system_, {services_, &db_->state(), &db_->purges(),
               keep(spawn_file_deleter(*system_, services_)), &db_->node(),
               tokens_, options_.trusts_clock}));
  services_->actors.purger
    = keep(spawn_purger(*system_, services_, &db_->purges(), index_.get()));
  services_->actors.purge_coordinator
    = keep(spawn_purge_coordinator(*system_, services_));
}

void node::start_sockets() {
  const auto programs = std::make_shared<user_quotas>(net::quota{});
  for (std::size_t i = 0; i < options_.sizes.io_threads; ++i) {
    auto& context = server_->context(i);
    units_.push_back(std::make_unique<io_unit>(
      *system_, [&context](std::function<void()> work) {
        boost::asio::post(context, std::move(work));
      }));
    auto relay = keep(
      spawn_relay(*units_.back(), services_, services_->actors.relays.size()));
    services_->actors.relays.push_back(relay);
    auto shared = std::make_shared<connection_services>();
    shared->node_services = services_;
    shared->relay = relay;
    shared->route = route_request;
    shared->tokens = tokens_;
    shared->users = user_quotas_;
    shared->programs = programs;
    shared->new_connection_id
      = [engine = std::mt19937_64{random_number()}]() mutable {
          return connection_id{engine() >> 1}; // fits a signed 64-bit integer
        };
    shared->new_group = [secret = services_->token_keys->first().bytes](
                          const user_id& user, const std::string& cid) {
      return cid.empty() ? auth::new_group_id()
                         : auth::group_id_for(secret, user, cid);
    };
    acceptors_.push_back(
      std::make_shared<connection_spawner>(*units_.back(), std::move(shared)));
  }
}

void node::start_accounts() {
  accounts_deps deps{services_, tokens_, {}};
  for (std::size_t i = 0; i < options_.sizes.account_threads; ++i)
    deps.hashers.push_back(keep(spawn_hasher(*system_)));
  accounts_ = keep(spawn_accounts(*system_, std::move(deps)));
  connection_services clients;
  clients.node_services = services_;
  clients.users = user_quotas_;
  const auto first_key = services_->token_keys->first().bytes;
  frontend_.open({services_, accounts_, tokens_,
                  [this] { return metrics_text(); }, push_stats_,
                  outbound::request_maker{{first_key, {}, {}, {}}}.public_key(),
                  settings_, page_url(), store_monitor_,
                  make_file_service(services_, tokens_),
                  make_hook_poster(std::move(clients))});
}

// -- the server's settings ----------------------------------------------------

/// Applies the settings to the node's components. May run on any thread, but
/// calls never overlap.
void node::obey(const parsed_settings& values, const setting_rows& changed) {
  auto accounts = values.push_accounts;
  accounts.secret = services_->token_keys->first().bytes;
  if (accounts.contact.empty()) { // Apple rejects a VAPID token without `sub`
    const auto url = page_url();
    accounts.contact = "https://" + printable_authority(url);
  }
  // New Firebase credentials need a new OAuth access token.
  if (find_row(changed, "push-fcm"))
    fcm_account_.set(accounts.fcm
                       ? std::make_shared<outbound::fcm_account>(*accounts.fcm)
                       : nullptr);
  push_maker_.set(
    std::make_shared<outbound::request_maker>(std::move(accounts)));
  services_->settings.set(values);
  services_->settings.welcome.set(values.welcome);
  services_->settings.issuers.set(values.make_issuer_settings());
  server_->set_rules(values.clients, values.origins);
  user_quotas_->set_limits(user_quota_of(values.clients));
  issuers_->set(values.issuers);
  caf::anon_send(services_->actors.jwks_fetcher, caf::update_atom_v);
  // All three settings contribute to the rules for SSO logins.
  if (find_row(changed, "oidc") || find_row(changed, "jwt-issuer")
      || find_row(changed, "issuer-moves"))
    replace_relying_party(values.oidc);
  if (find_row(changed, "user-bytes-per-day"))
    user_quotas_->reopen_bytes();
  if (find_row(changed, "feed-days"))
    caf::anon_send(services_->actors.outbox_worker, caf::tick_atom_v);
  // Permission changes must also reach idle connections.
  if (find_row(changed, "deny") || find_row(changed, "second-factor")
      || find_row(changed, "session-max-age"))
    for (const auto& relay : services_->actors.relays)
      caf::anon_send(relay, resync_clients{});
  if (find_row(changed, "registration") && options_.is_exposed()
      && values.invites.mode == registration::open)
    spdlog::warn(
      "msg=open_registration reason=\"anyone who can reach this node can "
      "create an account; to prevent that, set registration to invite\"");
}

/// Replaces the OIDC client. In-flight SSO logins fail, so that no login can
/// mix the keys of two identity providers.
void node::replace_relying_party(
  const std::optional<auth::oidc::options>& oidc) {
  const auto old = std::exchange(relying_party_, nullptr);
  if (oidc) {
    relying_party_ = spawn_relying_party(
      *system_, {services_, *oidc, start_provider_sender(options_), accounts_});
    caf::anon_send(supervisor_, caf::monitor_atom_v,
                   caf::actor_cast<caf::strong_actor_ptr>(relying_party_),
                   name_of(relying_party_));
  }
  frontend_.set_sso({relying_party_, oidc ? oidc->label : ""});
  if (old)
    caf::anon_send(supervisor_, caf::close_atom_v,
                   caf::actor_cast<caf::strong_actor_ptr>(old));
}

// -- cluster membership -------------------------------------------------------

/// Signals the main thread to shut down, because this node was removed from the
/// cluster, has the same identity as another running node, or no longer
/// supports the cluster version. Thread safe and idempotent.
void node::leave(std::string_view event, std::string_view reason) {
  if (removed_.exchange(true))
    return;
  spdlog::error("msg={} reason=\"{}\"", event, reason);
  // A second signal would abort the graceful shutdown.
  if (!services_->status.stopping)
    ::kill(::getpid(), SIGTERM);
}

void node::start_disk_guard() {
  disk_guard_deps deps;
  deps.services = services_;
  deps.writers = {log_stats_, high_water_mark_stats_};
  deps.writers.insert(deps.writers.end(), apply_stats_.begin(),
                      apply_stats_.end());
  deps.free = [dir = options_.data, db = db_.get()] {
    const auto space = measure_disk(dir, *db);
    return space ? std::optional{space->free} : std::nullopt;
  };
  std::error_code unknown;
  const auto total = std::filesystem::space(options_.data, unknown).capacity;
  deps.min_free
    = min_free_of(options_.min_free, unknown ? 0 : total).value_or(0);
  min_free_ = deps.min_free;
  keep(spawn_disk_guard(*system_, std::move(deps)));
}

void node::start_cluster(unix_ms high_water_mark_ms) {
  services_->actors.rebalancer
    = keep(spawn_rebalancer(*system_, services_, identity_.map, random_seed()));
  controller_deps deps;
  if (options_.cluster.listen) {
    const boot_id boot{random_number()};
    services_->actors.broker
      = keep(spawn_broker(*system_, services_->actors, boot));
    link_manager_ = keep(spawn_link_manager(
      *system_,
      link_manager_deps{.self = services_->actors.node,
                        .cluster = identity_.cluster,
                        .boot = boot,
                        .services = services_,
                        .new_dialer = [this] { return spawn_dialer(*system_); },
                        .on_report = link_log{},
                        .on_removed = [this] { leave(); }}));
    deps.link_manager = link_manager_;
    deps.dialer = keep(spawn_dialer(*system_));
    deps.addresses = [this] {
      const auto found = neighbours_->find_addresses();
      return std::vector(found.begin(), found.end());
    };
  }
  deps.services = services_;
  deps.cluster = identity_.cluster;
  deps.cluster_name = options_.cluster.name;
  deps.keep_token_keys
    = std::bind_front(auth::store_secret, token_key_file(options_.data));
  deps.address = [this] { return address(); };
  deps.attempt = join_attempt(db_->node());
  deps.high_water_mark_ms = high_water_mark_ms;
  deps.kept = identity_.map;
  deps.keep = std::bind_front(save_map, std::ref(db_->node()));
  connect_metrics(deps);
  deps.fatal = die;
  deps.on_removed = [this] { leave(); };
  deps.on_incompatible = std::bind_front(&node::leave, this, "incompatible");
  deps.keys = keys_;
  deps.on_map = std::bind_front(&node_settings::take_map, settings_);
  deps.options = [this] { return settings_->get().options; };
  deps.find_settings = std::bind_front(&node_settings::find_update, settings_);
  deps.files
    = std::bind_front(&files::guarded_store::report, services_->file_store);
  services_->actors.controller
    = keep(spawn_controller(*system_, std::move(deps)));
}

void node::connect_metrics(controller_deps& deps) {
  deps.connections = [server = server_.get()] {
    return static_cast<std::uint32_t>(server->counts().open);
  };
  deps.on_report = [this](const node_report& mine, const cluster_map& map) {
    gauges_.update(mine, map);
  };
  deps.activity_totals = [this] {
    return read_activity_totals(*services_, server_->counts().open);
  };
  deps.on_activity = [this](const cluster::activity_sample& sample) {
    frontend_.activity().add(sample, services_->now());
  };
}

void node::start_store_monitor() {
  const auto decrypt
    = [tokens = tokens_](std::string_view box) { return tokens->decrypt(box); };
  store_monitor_ = keep(spawn_store_monitor(
    *system_, services_,
    {services_->actors.node, identity_.cluster,
     (options_.data / files::local_directory).string(),
     files::complete_url(options_.files).value_or(""), decrypt, options_.proxy},
    services_->file_store, db_.get()));
}

/// Starts accepting connections and join requests from other nodes.
void node::open_cluster() {
  if (!gate_)
    return;
  gate_parts_.set({link_manager_, services_->actors.controller,
                   identity_.cluster, gate_parts_.get().greet});
  neighbour_watch_ = std::jthread{std::bind_front(
    &neighbours::watch, &*neighbours_,
    [this](const std::string& reason) { leave("duplicate_node", reason); })};
  discovery_->announce(identity_.cluster);
  spdlog::info("msg=cluster_port address={} cluster={:x} tls={}",
               address().cluster_address, identity_.cluster.value(),
               remoting_.tls.any());
}

// -- stopping -----------------------------------------------------------------

void node::stop() {
  services_->status.stopping = true;
  for (const auto& replica : services_->actors.replicas)
    caf::anon_send(replica, caf::tick_atom_v); // submits deferred commands
  server_->stop_accepting();
  neighbour_watch_.request_stop();
  if (discovery_)
    discovery_->stop_announcing(); // stop advertising this node
  transfer_leaderships();
  drain_clients();
  settings_->listen(nullptr);
  replace_relying_party(std::nullopt);
  frontend_.close();
  end_actors();
  server_->stop(0ms);
}

/// Transfers leadership of this node's Raft groups. Clients stay connected, and
/// their commands are forwarded to the new leaders. Takes at most about
/// limits::quiesce_time.
void node::transfer_leaderships() {
  if (!link_manager_)
    return;
  constexpr auto limit = limits::quiesce_time + 1s;
  caf::scoped_actor self{*system_};
  self->request(services_->actors.rebalancer, caf::timespan{limit}, quiesce{})
    .receive(
      [](std::uint32_t left) {
        if (left > 0)
          spdlog::info("msg=still_led groups={}", left);
      },
      [](const caf::error& why) {
        spdlog::warn("msg=not_handed_over reason=\"{}\"", caf::to_string(why));
      });
}

/// Asks all clients to reconnect (`goaway`), and waits up to `close_grace` for
/// them to disconnect.
void node::drain_clients() {
  caf::scoped_actor self{*system_};
  for (const auto& relay : services_->actors.relays)
    self->send(relay, go_away{come_back_ms, {}});
  const auto until = self->clock().now() + close_grace;
  for (const auto& relay : services_->actors.relays) {
    const auto left = std::max(0ns, caf::timespan{until - self->clock().now()});
    self->request(relay, left, caf::join_atom_v)
      .receive([](bool) {},
               [](const caf::error&) {
                 spdlog::warn("msg=clients_cut reason=\"some clients did not "
                              "respond to the close frame in time\"");
               });
  }
}

/// Stops the actors in reverse start order, so that each actor's dependencies
/// are still running while it finishes.
void node::end_actors() {
  // Stop the supervisor first, because it aborts the process if any actor
  // exits.
  caf::anon_send_exit(supervisor_, caf::exit_reason::user_shutdown);
  {
    // This block destroys the scoped actor before `await_all_actors_done`,
    // which would otherwise wait for it.
    caf::scoped_actor self{*system_};
    self->wait_for(supervisor_);
  }
  supervisor_ = nullptr;
  close_cluster_port();
  for (const auto& actor : core_ | std::views::reverse)
    caf::anon_send_exit(caf::actor_cast<caf::actor>(actor.handle),
                        caf::exit_reason::user_shutdown);
  core_.clear();
  accounts_ = nullptr;
  link_manager_ = nullptr;
  store_monitor_ = nullptr;
  neighbour_watch_ = {}; // joins the thread
  system_->await_all_actors_done();
  disk_report_writer_ = {}; // joins the thread after a final save
  for (const auto& line : services_->events.take_all())
    write_event(line);
  services_->actors.clear(); // safe only after all actors have exited
}

} // namespace caucus::node
