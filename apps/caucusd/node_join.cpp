// Finds the node's number and its cluster, before any actor starts.
#include "actors/cluster/link/remoting.hpp"
#include "actors/messages/type_ids.hpp"
#include "actors/runtime/actor_clock.hpp"
#include "apps/caucusd/config/config_checks.hpp"
#include "apps/caucusd/data_folder/address_file.hpp"
#include "apps/caucusd/log.hpp"
#include "apps/caucusd/node.hpp"
#include "auth/signed_codes.hpp"
#include "cluster/map_rules.hpp"
#include "model/limits.hpp"
#include "net/discovery/discovery_schedule.hpp"

#include <spdlog/spdlog.h>

#include <algorithm>
#include <chrono>
#include <filesystem>
#include <variant>

namespace caucus::node {

namespace {

/// The address in the map of a node without a cluster port.
constexpr const char* no_address = "none";

bool knows_others(const cluster_map& map, node_id self) {
  return std::ranges::any_of(map.nodes, [self](const node_row& row) {
    return row.node != self && row.state != node_state::removed;
  });
}

using steady = std::chrono::steady_clock;

/// How often the search checks whether the process must stop.
constexpr std::chrono::milliseconds stop_check_interval{200};

/// Searches for a cluster that admits this node. Logs what it waits for.
class searcher {
public:
  searcher(caf::actor_system& system, net::discovery& discovery,
           join_request request)
    : system_(system), discovery_(discovery), request_(std::move(request)),
      schedule_(request_.cluster_address) {}

  /// Tries all addresses that it finds, for as long as it takes. Throws if the
  /// process must stop, or if the node can never be admitted. A node with
  /// `may_begin` stops searching after a while if it finds no cluster of this
  /// name, and gets nothing. Blocks; main thread.
  std::optional<join_answer> run(const std::function<bool()>& stopped,
                                 bool may_begin) {
    const auto begin_at = steady::now() + limits::discovery_bootstrap_listen;
    while (!stopped()) {
      for (const auto& one : discovery_.found(stop_check_interval)) {
        const auto rumour = one.cluster != cluster_id{};
        cluster_seen_ = cluster_seen_ || rumour;
        schedule_.add(one.address, steady::now(), rumour);
      }
      if (const auto address = schedule_.next(steady::now()))
        if (auto joined = ask(*address))
          return joined;
      if (may_begin && !cluster_seen_ && steady::now() >= begin_at)
        return std::nullopt;
      log_progress();
    }
    stop_with("stopped before a cluster was found");
  }

private:
  std::optional<join_answer> ask(const std::string& address) {
    auto answer = ask_to_join(system_, address, request_, limits::join_timeout);
    if (auto* admitted = std::get_if<join_answer>(&answer))
      return std::move(*admitted);
    auto& problem = std::get<dial_problem>(answer);
    cluster_seen_ = cluster_seen_ || problem.answered;
    if (problem.code == errc::node_taken || problem.code == errc::node_removed
        || problem.code == errc::incompatible)
      stop_with(problem.text);
    if (problem.text != last_problem_)
      spdlog::info("msg=not_joined reason=\"{}\"", problem.text);
    last_problem_ = std::move(problem.text);
    return std::nullopt;
  }

  void log_progress() {
    const auto now = steady::now();
    if (now < next_log_)
      return;
    next_log_ = now + limits::discovery_say_interval;
    spdlog::info("msg=looking_for_cluster name={} addresses={}",
                 request_.cluster_name, schedule_.size());
  }

  caf::actor_system& system_;
  net::discovery& discovery_;
  const join_request request_;
  net::discovery_schedule schedule_;
  steady::time_point next_log_{};
  std::string last_problem_;
  bool cluster_seen_ = false; // one of this name
};

} // namespace

// If the start fails, these functions throw: see `stop_with`.

void node::find_identity(const std::function<bool()>& stopped) {
  // A bad option must end the start before the node joins a cluster.
  (void)load_options(options_.settings, net::is_loopback(options_.host));
  if (const auto& file = options_.access.metrics_token_file; !file.empty())
    stop_if(frontend_.load_metrics_token(file));
  stop_if(check_folder(), data_folder());
  if (options_.cluster.listen)
    start_discovery();
  if (!identity_.node)
    join(stopped);
  load_secret();
  load_settings();
}

/// Begins an error about the data folder.
std::string node::data_folder() const {
  return "data folder " + options_.data.string() + ": ";
}

/// Loads the identity, and refuses options that do not fit it.
std::string node::check_folder() {
  if (auto error = load_identity(db_->node(), identity_); !error.empty())
    return error;
  if (!identity_.node) {
    const auto error = problem_of_fresh(options_.cluster);
    return error.empty() ? forget_groups(db_->log()) : error;
  }
  const auto self = *identity_.node;
  const auto name = "node " + std::to_string(self.value());
  if (options_.node.value_or(self.value()) != self.value())
    return "belongs to " + name + ", not to node "
           + std::to_string(*options_.node);
  const auto* row = cluster::find_node(identity_.map, self);
  if (row != nullptr && row->state == node_state::removed)
    return name + " was removed from its cluster: begin with a new folder";
  if (!options_.cluster.listen && knows_others(identity_.map, self))
    return name + " has a cluster with other nodes: give --cluster-secret-file";
  if (identity_.cluster != cluster_id{})
    return {};
  identity_.cluster = cluster_id{random_number()}; // a repair has lost it
  return save_identity(db_->node(), identity_);
}

/// Makes sure that links work and that others can reach this node. Otherwise
/// the cluster could get a member that never appears.
void node::start_discovery() {
  stop_if(problem_of(remoting_));
  stop_if(remoting_problem_);
  stop_if(cluster_port_.take(remoting_.host, remoting_.port));
  lock_down(*system_);
  const auto& given = options_.cluster;
  net::discovery_options options;
  options.cluster_name = given.name;
  options.own_address = given.advertise;
  options.listen = *given.listen;
  if (identity_.node && knows_others(identity_.map, *identity_.node))
    if (const auto* row = cluster::find_node(identity_.map, *identity_.node))
      options.kept_host
        = split_address(row->cluster_address).value_or(host_port{}).host;
  options.seeds = given.seeds;
  options.dns = given.dns;
  options.multicast = given.multicast;
  options.interface = given.interface;
  options.on_other = [](const std::string& address, cluster_id other) {
    spdlog::warn("msg=another_cluster_of_this_name address={} cluster={:x}",
                 address, other.value());
  };
  discovery_ = std::make_shared<net::discovery>(std::move(options));
  stop_if(discovery_->start());
}

/// Joins a cluster, or begins one.
void node::join(const std::function<bool()>& stopped) {
  const auto& given = options_.cluster;
  std::optional<join_answer> joined;
  if (discovery_
      && (!given.bootstrap || !given.seeds.empty() || given.dns
          || given.multicast)) {
    const auto here = address();
    join_request request;
    request.cluster_name = given.name;
    request.cluster_address = here.cluster_address;
    request.client_url = here.client_url;
    request.zone = here.zone;
    if (options_.node)
      request.wanted = node_id{*options_.node};
    request.program = this_program();
    request.attempt = join_attempt(db_->node());
    if (request.attempt == 0)
      stop_with(data_folder() + "cannot be written");
    searcher work{*system_, *discovery_, std::move(request)};
    joined = work.run(stopped, given.bootstrap);
  }
  if (!joined)
    return begin_cluster();
  stop_if(
    auth::store_secret(options_.data / "token.key", joined->token_secret));
  identity_ = {joined->node, joined->cluster, joined->map};
  spdlog::info("msg=joined node={} cluster={:x}", joined->node.value(),
               joined->cluster.value());
  stop_if(save_identity(db_->node(), identity_));
}

void node::begin_cluster() {
  identity_.node = node_id{options_.node.value_or(0)};
  identity_.cluster = cluster_id{random_number()};
  stop_if(begin_raft_groups(db_->log(), *identity_.node), data_folder());
  stop_if(save_identity(db_->node(), identity_));
}

/// Loads the secret that signs tokens. All nodes of a cluster have the same.
void node::load_secret() {
  const auto file = options_.data / "token.key";
  if (knows_others(identity_.map, *identity_.node)
      && !std::filesystem::exists(file))
    stop_with("secret file " + file.string()
              + ": is missing; copy it from another node of the cluster");
  const auto secret = auth::load_or_create_secret(file);
  stop_if(secret.error);
  (void)services_->token_keys->merge(secret.bytes); // checked by the load
  refusals_ = std::make_shared<auth::token_refusals>(
    [services = services_](const auth::token_refusal& refusal) {
      // Each claim has its own line, so that a stranger's bad tokens cannot
      // hide other faults.
      const auto claim
        = auth::token_fault_names[static_cast<std::size_t>(refusal.fault)];
      services->events.add(log_level::warning,
                           "token_refused claim=" + std::string{claim}, {},
                           refusal.why);
    });
  (void)keys_->take(identity_.map.keys); // no session exists yet
  const auto is_cut_off = [this] {
    return !services_->settings.are_current(mono_now(system_.get()));
  };
  tokens_ = std::make_shared<auth::token_authority>(
    services_->token_keys, is_cut_off, issuers_, refusals_, keys_);
}

void node::load_settings() {
  // The tables are ahead of the kept map after a crash or a repair.
  const auto applied = db_->state().cluster();
  const bool is_ahead
    = applied.version > identity_.map.version && !applied.settings.empty();
  settings_ = std::make_shared<node_settings>(
    node_settings::machine{*identity_.node, options_.cluster.listen.has_value(),
                           net::is_loopback(options_.host), tokens_,
                           options_.initial_registration},
    options_.settings, is_ahead ? applied : identity_.map);
}

bool node::reload() {
  bool has_files = false;
  const auto tell = [&has_files](const char* part, const std::string& error) {
    has_files = true;
    if (error.empty())
      spdlog::info("msg={}_reloaded", part);
    else
      spdlog::error("msg={}_kept reason=\"{}\"", part, error);
  };
  if (options_.access.tls()) {
    const auto error = server_->reload_tls();
    if (error.empty())
      certificates_.read("client", options_.access.tls_cert);
    tell("certificate", error);
  }
  if (const auto& file = options_.access.metrics_token_file; !file.empty())
    tell("metrics_token", frontend_.load_metrics_token(file));
  if (const auto& secrets = remoting_.tls.secrets)
    tell("cluster_secret", secrets->load());
  if (std::ranges::any_of(settings_->get().options,
                          [](const auto& row) { return !row.files.empty(); }))
    try {
      settings_->reload();
      tell("key_files",
           settings_->get().is_single
             ? ""
             : "a cluster gets new keys by `caucus admin settings`");
    } catch (const bad_setting& why) {
      tell("key_files", why.what());
    }
  return has_files;
}

cluster::node_address node::address() const {
  const auto& given = options_.cluster;
  const std::string links = discovery_ ? discovery_->own_address() : no_address;
  if (!given.client_url.empty())
    return {links, given.client_url, given.zone};
  auto host = options_.host;
  if (discovery_ && (host == "0.0.0.0" || host == "::"))
    host = split_address(links)->host;
  return {links, scheme() + join_address({host, port_}), given.zone};
}

/// Where a browser finds this node's page, without a slash at the end.
std::string node::page_url() const {
  auto url = address().client_url;
  if (options_.cluster.client_url.empty() && !options_.cluster.listen)
    url = scheme() + join_address({reachable_host(options_.host), port_});
  if (url.ends_with('/'))
    url.pop_back();
  return url;
}

bool node::announce_setup() const {
  if (!frontend_.ready() || services_->settings.map.format().version == 0)
    return false;
  // Like the audit log, this line must not depend on --log-level.
  if (const auto map = services_->settings.map.get();
      frontend_.awaits_setup() && map
      && logs_setup_links(*map, services_->settings.get().has_issuers))
    write_audit("msg=setup link=" + page_url()
                + "/#setup=" + auth::make_setup_code(*tokens_, services_->now())
                + " reason=\"open this link within a day to become the "
                  "server's operator; it works once\"");
  return true;
}

} // namespace caucus::node
