// Determines the node's id and its cluster, before any actor starts.
#include "actors/backup/backup.hpp"
#include "actors/cluster/link/remoting.hpp"
#include "actors/messages/type_ids.hpp"
#include "actors/sequencer/sequencer.hpp"
#include "apps/caucusd/bootstrap/cluster_search.hpp"
#include "apps/caucusd/bootstrap/startup_server.hpp"
#include "apps/caucusd/clock.hpp"
#include "apps/caucusd/config/config_checks.hpp"
#include "apps/caucusd/data_directory/address_file.hpp"
#include "apps/caucusd/data_directory/identity.hpp"
#include "apps/caucusd/log.hpp"
#include "apps/caucusd/node.hpp"
#include "auth/signed_codes.hpp"
#include "cluster/health/checks.hpp"
#include "cluster/map_rules.hpp"
#include "model/limits.hpp"
#include "storage/rocks/stop_on_error.hpp"
#include "support/expected.hpp"
#include "support/stop_with.hpp"

#include <caf/scoped_actor.hpp>
#include <spdlog/spdlog.h>

#include <algorithm>
#include <filesystem>
#include <variant>

namespace caucus::node {

namespace {

bool knows_others(const cluster_map& map, node_id self) {
  return std::ranges::any_of(map.nodes, [self](const node_row& row) {
    return row.node != self && row.state != node_state::removed;
  });
}

/// Omits options with unreadable key files if the node may join a cluster,
/// whose settings would override them.
given_settings find_required_options(const config& options) {
  auto required = options.settings;
  if (options.cluster.listen && options.cluster.has_discovery())
    for (const auto& [name, text] : options.settings)
      try {
        (void)load_setting_files(text);
      } catch (const bad_setting& why) {
        spdlog::warn("msg=key_file_unreadable name={} reason={}", name,
                     quote_setting(why.what()));
        required.erase(name);
      }
  return required;
}

/// Stores the identity of a cluster that starts with no data.
void save_new_cluster(storage::node_store& facts, const identity& self) {
  stop_on_error(save_identity(facts, self));
  stop_on_error(facts.put(fact_bootstrap_ms, std::to_string(now_ms())));
}

} // namespace

// The startup functions below throw on failure (see `stop_with`).

void node::find_identity(const wait_hooks& hooks) {
  if (const auto& file = options_.access.metrics_token_file; !file.empty())
    stop_on_error(frontend_.load_metrics_token(file));
  stop_on_error(check_directory(), directory_label(options_.data));
  // Validate the options before the node joins a cluster. `dry_run` repeats
  // these checks for --check-config, and `node_core::load` for an existing
  // node.
  if (!identity_.node)
    (void)load_options(find_required_options(options_),
                       net::is_loopback(options_.host));
  if (options_.cluster.listen) {
    start_discovery();
    open_cluster_port();
    if (!identity_.node)
      join(hooks);
    else
      reject_name_conflict(*neighbours_, identity_, options_.cluster);
  } else if (!identity_.node) {
    begin_cluster(node_id{options_.node.value_or(0)},
                  cluster_id{random_number()});
  }
  if (const auto self = identity_.node->value();
      options_.node.value_or(self) != self)
    spdlog::warn("msg=other_node_number wanted={} node={} reason=\"--node is "
                 "ignored: a node id stays bound to one data directory, "
                 "even after that directory is lost\"",
                 *options_.node, self);
}

/// Loads the stored identity. Returns an error if the options conflict with it.
expected<void> node::check_directory() {
  if (auto loaded = load_identity(db_->node(), identity_); !loaded)
    return loaded;
  if (!identity_.node) {
    if (auto valid = validate_new_node(options_.cluster); !valid)
      return valid;
    return forget_groups(db_->log());
  }
  const auto self = *identity_.node;
  const auto name = "node " + std::to_string(self.value());
  if (!options_.cluster.listen
      && options_.node.value_or(self.value()) != self.value())
    return unexpected{"belongs to " + name + ", not to node "
                      + std::to_string(*options_.node)};
  const auto* row = cluster::find_node(identity_.map, self);
  if (row != nullptr && row->state == node_state::removed)
    return unexpected{
      name
      + " was removed from its cluster: start with an empty data directory"};
  if (!options_.cluster.listen && knows_others(identity_.map, self))
    return unexpected{name
                      + " belongs to a cluster with other nodes: set "
                        "--cluster-secret-file"};
  if (identity_.cluster != cluster_id{})
    return {};
  identity_.cluster = cluster_id{random_number()}; // id was lost in a repair
  return save_identity(db_->node(), identity_);
}

void node::start_discovery() {
  auto options = discovery_of(options_.cluster);
  if (identity_.node && knows_others(identity_.map, *identity_.node))
    if (const auto* row = cluster::find_node(identity_.map, *identity_.node))
      options.kept_host
        = split_address(row->cluster_address).value_or(host_port{}).host;
  discovery_ = std::make_unique<net::discovery>(std::move(options));
  stop_on_error(discovery_->start());
}

/// Opens the port for other nodes before joining, so that the cluster never
/// gains an unreachable member. Until `open_cluster`, the port serves only the
/// bootstrap handshake.
void node::open_cluster_port() {
  stop_on_error(validate_remoting(remoting_));
  stop_on_error(remoting_configured_);
  lock_down(*system_);
  const auto directory_id = join_attempt(db_->node());
  if (directory_id == 0)
    stop_with(directory_label(options_.data) + "cannot be written");
  cluster::greeting own{
    .cluster_name = options_.cluster.name,
    .cluster = identity_.node ? identity_.cluster : cluster_id{},
    .row = {.node = identity_.node.value_or(node_id{}), .since_ms = now_ms()},
    .vote = load_vote(options_.data, directory_id),
    .expected = options_.cluster.bootstrap_expect,
    .program = this_program()};
  if (options_.node)
    own.wanted = node_id{*options_.node};
  neighbours_.emplace(*system_, *discovery_, services_, [this] {
    const auto here = address();
    return node_row{.cluster_address = here.cluster_address,
                    .client_url = here.client_url,
                    .zone = here.zone};
  });
  neighbours_->set_own_greeting(std::move(own));
  gate_parts_.set(
    {.greet = std::bind_front(&neighbours::respond, &*neighbours_)});
  gate_ = spawn_gate(*system_, [this] { return gate_parts_.get(); });
  gate_port_ = open_gate(*system_, gate_, remoting_).value();
}

void node::close_cluster_port() {
  if (!gate_)
    return;
  if (gate_port_ != 0)
    close_gate(*system_, gate_, std::exchange(gate_port_, 0));
  caf::scoped_actor self{*system_};
  self->send_exit(gate_, caf::exit_reason::user_shutdown);
  self->wait_for(gate_);
  gate_ = nullptr;
  gate_parts_.set({});
}

/// Joins an existing cluster, or bootstraps a new one.
void node::join(const wait_hooks& hooks) {
  auto serving = make_server_options();
  serving.io_threads = 1;
  startup_server startup{std::move(serving)};
  stop_on_error(startup.open(*server_));
  hooks.on_waiting();
  const auto& given = options_.cluster;
  const bool is_alone = given.bootstrap_expect == 1 && !given.has_discovery();
  const auto joined = search_cluster(
    {*system_, *neighbours_,
     cluster::bootstrap{
       steady_ms() + (is_alone ? 0 : in_ms(limits::discovery_listen_time)),
       std::bind_front(&node::complete_proposal, this)},
     options_.data, hooks.stopped,
     std::bind_front(&startup_server::set_status, &startup)});
  auto own = neighbours_->own_greeting();
  stop_on_error(auth::store_secret(token_key_file(options_.data),
                                   joined ? joined->token_secret
                                          : own.vote.proposal.token_secret));
  if (joined) {
    if (joined->high_water_mark_ms
        > load_high_water_mark(db_->node()).value_or(0))
      stop_on_error(
        db_->node().put(fact_sequencer_high_water_mark,
                        std::to_string(joined->high_water_mark_ms)));
    identity_ = {joined->node, joined->cluster, joined->map};
    stop_on_error(save_identity(db_->node(), identity_));
  } else {
    bootstrap_cluster(own.vote);
  }
  spdlog::info("msg={} node={} cluster={:x}", joined ? "joined" : "founded",
               identity_.node->value(), identity_.cluster.value());
  own.cluster = identity_.cluster;
  own.row.node = *identity_.node;
  own.addresses.clear();
  neighbours_->set_own_greeting(std::move(own));
}

void node::complete_proposal(cluster::initial_cluster& proposal) const {
  // A new cluster takes its settings from these options, so all must be valid.
  (void)load_options(options_.settings, net::is_loopback(options_.host));
  const auto secret
    = auth::load_or_create_secret(token_key_file(options_.data)).value();
  proposal.token_secret = secret;
  proposal.map.cluster = cluster_id{random_number()};
  // Seed the cluster-wide settings from this node's startup options. A single
  // node skips this, because it uses its options directly.
  if (proposal.directory_ids.size() > 1)
    proposal.map.settings
      = make_settings(options_, {},
                      std::make_shared<auth::token_authority>(secret), {})
          ->find_update({});
}

void node::bootstrap_cluster(const cluster::bootstrap_vote& vote) {
  const auto& initial = vote.proposal;
  const auto self
    = cluster::find_initial_member(initial, vote.directory_id)->node;
  stop_on_error(check_compatibility(this_program(), initial.map.format),
                "this binary ");
  if (initial.directory_ids.size() == 1)
    return begin_cluster(self, initial.map.cluster);
  identity_ = {self, initial.map.cluster, initial.map};
  stop_on_error(begin_initial_groups(db_->log(), initial, self),
                directory_label(options_.data));
  save_new_cluster(db_->node(), identity_);
}

void node::begin_cluster(node_id self, cluster_id id) {
  identity_ = {self, id};
  stop_on_error(begin_raft_groups(db_->log(), self),
                directory_label(options_.data));
  save_new_cluster(db_->node(), identity_);
}

/// Loads the token signing key, which all nodes of a cluster share.
std::string node::load_secret() {
  const auto file = token_key_file(options_.data);
  if (knows_others(identity_.map, *identity_.node)
      && !std::filesystem::exists(file))
    stop_with("signing key file " + file.string()
              + " is missing; copy it from another node of the cluster");
  // A new key would lock out 2FA, and replace the old one in the backups. Only
  // a restore that has given up the key leaves a new cluster without one.
  if (identity_.map.version != 0 && !std::filesystem::exists(file))
    stop_with("signing key file " + file.string()
              + " is missing. Put a copy there: default and encrypted backups "
                "have one, which `caucus admin restore` writes to its --data. "
                "If there is no copy, write 32 random bytes to it, with mode "
                "0600, and delete token.key.check. That ends all sessions, and "
                "2FA users then need their recovery codes");
  return auth::load_or_create_secret(file).value();
}

namespace {

/// A failure stays in `status`, because the next start would fail too.
void report_reload(node_problems& problems, const char* part,
                   const expected<void>& reloaded) {
  const auto subject = std::string{"reload "} + part;
  if (reloaded) {
    spdlog::info("msg={}_reloaded", part);
    problems.clear(subject);
    return;
  }
  spdlog::error("msg={}_kept reason=\"{}\"", part, reloaded.error());
  std::string name = part;
  std::ranges::replace(name, '_', ' ');
  problems.set(subject,
               make_problem("reload_failed",
                            {{"part", name}, {"cause", reloaded.error()}}));
}

} // namespace

bool node::reload_certificates(bool always) {
  const auto reload_one = [this, always](const char* part,
                                         certificate_watch& watch,
                                         const auto& load) {
    if (!watch.read() && !always)
      return false;
    if (!always && watch.is_premature(now_ms())) { // keep the one that works
      watch.read_again();
      return false;
    }
    const auto reloaded = load();
    if (reloaded)
      watch.mark_loaded();
    report_reload(services_->status.problems, part, reloaded);
    return true;
  };
  const bool for_clients
    = options_.access.tls()
      && reload_one("certificate", client_certificate_,
                    [this] { return server_->reload_tls(); });
  const bool for_cluster
    = options_.cluster.listen && remoting_.tls.has_certificates()
      && reload_one("cluster_certificate", cluster_certificate_,
                    [this] { return load_remoting_tls(remoting_); });
  return for_clients || for_cluster;
}

bool node::reload() {
  bool has_files = reload_certificates(/*always=*/true);
  const auto tell
    = [this, &has_files](const char* part, const expected<void>& reloaded) {
        has_files = true;
        report_reload(services_->status.problems, part, reloaded);
      };
  if (const auto& file = options_.access.metrics_token_file; !file.empty())
    tell("metrics_token", frontend_.load_metrics_token(file));
  if (const auto& secrets = remoting_.tls.secrets)
    tell("cluster_secret", secrets->load());
  auto* settings = core_->settings();
  if (settings // null while the node waits for a cluster
      && std::ranges::any_of(settings->get().options, [](const auto& row) {
           return !row.files.empty();
         }))
    try {
      has_files = true;
      settings->reload();
      services_->status.problems.clear("reload key_files");
      if (settings->get().is_single)
        tell("key_files", {});
      else // nothing is wrong with the files, so `status` does not warn
        spdlog::error("msg=key_files_kept reason=\"in a cluster, update key "
                      "files with `caucus admin settings`\"");
    } catch (const bad_setting& why) {
      tell("key_files", unexpected{why.what()});
    }
  return has_files;
}

cluster::node_address node::address() const {
  const auto& given = options_.cluster;
  const std::string links
    = discovery_ ? discovery_->own_address() : no_cluster_address;
  if (!given.client_url.empty())
    return {links, given.client_url, given.zone};
  auto host = options_.host;
  if (discovery_ && (host == "0.0.0.0" || host == "::"))
    host = split_address(links)->host;
  return {links, scheme() + join_address({host, port_}), given.zone};
}

/// The URL of this node's web client, without a trailing slash.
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
  // Write the setup URL to the audit log, so that --log-level cannot hide it.
  if (const auto map = services_->settings.map.get();
      frontend_.awaits_setup() && map
      && logs_setup_links(*map, services_->settings.get().has_issuers))
    write_audit("msg=setup link=" + page_url() + "/#setup="
                + auth::make_setup_code(core_->tokens(), services_->now())
                + " reason=\"open this link within a day to become the "
                  "server's operator; it works once\"");
  return true;
}

} // namespace caucus::node
