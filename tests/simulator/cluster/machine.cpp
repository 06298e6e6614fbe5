// The simulator's counterpart of apps/caucusd/node.cpp: gives `node_core` a
// simulated environment.
#include "tests/simulator/cluster/machine.hpp"

#include "actors/messages/type_ids.hpp"
#include "actors/runtime/ask.hpp"
#include "apps/caucusd/node_core.hpp"
#include "net/http/http_call.hpp"
#include "net/http/http_router.hpp"
#include "support/stop_with.hpp"

namespace caucus::simulator {

namespace {

constexpr micros http_timeout = 20 * second;

class http_client final : public outbound::sender {
public:
  http_client(data_centre& site, std::size_t node, process& owner)
    : site_(site), node_(node), owner_(owner) {}

  void send(outbound::request request, outbound::on_response done) override {
    auto& loop = site_.loop;
    const auto latency = loop.random().between(1, site_.http_latency_max);
    const outbound_request sent{node_, request.url, request.headers,
                                request.body, loop.now()};
    loop.after(latency, [=, &site = site_, &owner = owner_] {
      const auto served = site.serve(sent);
      site.loop.trace(owner.name, " posts ", sent.url, " ", sent.body, ": ",
                      std::to_string(served.status));
      owner.after(
        latency, [=] { done({.status = served.status, .text = served.body}); });
    });
  }

private:
  data_centre& site_;
  std::size_t node_;
  process& owner_;
};

node::config draw_options(const data_centre& site) {
  auto& random = site.loop.random();
  node::config options;
  options.data = "/proc/self/data"; // no real file can exist here
  options.settings = site.settings;
  options.settings["search"] = "off";
  options.allowed = {.cores = 2, .memory_bytes = 2ULL << 30, .files = 65'536};
  options.sizes = node::choose_sizing({}, options.allowed);
  auto& sizes = options.sizes;
  for (auto* threads : {&sizes.io_threads, &sizes.reader_threads,
                        &sizes.applier_threads, &sizes.pusher_threads})
    *threads = 1 + random.below(2);
  if (site.node_count > 1)
    options.cluster.listen = host_port{"127.0.0.1", 7000};
  return options;
}

net::http_method parse_method(const std::string& name) {
  using enum net::http_method;
  static const std::map<std::string, net::http_method> methods{{"GET", get},
                                                               {"POST", post},
                                                               {"PUT", put},
                                                               {"PATCH", patch},
                                                               {"DELETE", del}};
  return methods.at(name);
}

} // namespace

/// Everything that a crash destroys.
struct machine::server {
  explicit server(machine& host) : host(host) {}

  [[nodiscard]] node_id id() const {
    return node_id{static_cast<std::uint16_t>(host.number)};
  }

  [[nodiscard]] cluster::node_address address() const {
    return {options.cluster.listen ? network::address_of(host.number)
                                   : node::no_cluster_address,
            "http://" + self.name + ".example"};
  }

  node::environment make_environment() {
    node::environment out{.system = &self.system(),
                          .has_data_directory = false,
                          .frontend = &frontend};
    while (out.io_threads.size() < options.sizes.io_threads)
      out.io_threads.push_back(self.add_io_thread());
    out.now = [this] { return site.loop.unix_time_ms() + host.clock_skew_ms; };
    out.random = [this] { return site.loop.random().next(); };
    out.new_http_sender = [this](const outbound::sender_options&) {
      return std::make_unique<http_client>(site, host.number, self);
    };
    out.new_dialer
      = [this] { return site.links.spawn_dialer(host.number, self); };
    out.own_address = [this] { return address(); };
    out.leave = [this](auto, auto reason) { site.loop.fail(reason); };
    out.store_token_keys = [this](const std::string& keys) {
      host.token_keys_ = keys;
      return expected<void>{};
    };
    out.free_disk_bytes = [] { return std::nullopt; };
    out.page_url = [this] { return address().client_url; };
    out.count_connections = [this] {
      return static_cast<std::uint32_t>(self.count_actors("connection"));
    };
    return out;
  }

  /// Does the periodic work of caucusd's own threads.
  void tick() {
    stalls.tick(self.monotonic_ms(), self.monotonic_ms());
    const auto& rollback = services->status.rollback;
    if (rollback.is_quarantined())
      site.loop.fail("the node is quarantined, but no disk was rolled back");
    stop_on_error(node::save_disk_report(db.node(), rollback.report(), false));
    self.after(second, [this] { tick(); });
  }

  void serve(const net::http_request& request,
             net::http_call::on_response done) {
    auto parsed = net::read_http_command(request);
    if (parsed.rejection)
      return done(std::move(*parsed.rejection));
    if (!parsed.command)
      return router.route(request, std::move(done));
    auto& call = http_calls.emplace_back(std::make_shared<net::http_call>(
      std::move(*parsed.command), std::move(done),
      [this](action later) { self.after(0, std::move(later)); }));
    call->start(site.loop.random().pick(core.acceptors())->accept());
  }

  machine& host;
  data_centre& site = host.site_;
  node::config options = draw_options(site);
  process self{site.loop, "n" + std::to_string(host.number), host.drive};
  storage::database& db = host.drive.open(
    options.sizes.applier_threads, std::bind_front(&process::block, &self));
  services_ptr services = std::make_shared<node_services>();
  node::http_frontend frontend;
  net::http_router router{frontend, [](auto) { return std::nullopt; }};
  node::node_core core{options, db, services, make_environment()};
  node::identity identity;
  gate_actor gate;
  net::stall_detector stalls;
  std::vector<std::shared_ptr<web_socket>> sockets;
  std::vector<std::shared_ptr<net::http_call>> http_calls;
  std::vector<std::function<void(http_response)>> http_callers;
};

machine::machine(data_centre& site, std::size_t number)
  : number(number), drive(site.loop), site_(site), server_(new server{*this}) {}

void machine::bootstrap(const std::vector<machine*>& members) {
  auto& first = *members.front()->server_;
  cluster::initial_cluster initial;
  initial.token_secret.assign(auth::key_ring::key_bytes, 'k');
  auto& map = initial.map;
  map = {.version = 1,
         .cluster = cluster_id{first.site.loop.random().next()},
         .format = {this_program().highest, this_program().shards}};
  const auto tokens
    = std::make_shared<auth::token_authority>(initial.token_secret);
  map.settings
    = node::make_settings(first.options, {}, tokens, {})->find_update({});
  for (auto* member : members) {
    const auto address = member->server_->address();
    map.nodes.push_back({member->server_->id(), node_state::active,
                         address.cluster_address, address.client_url,
                         first.site.loop.unix_time_ms()});
    initial.directory_ids.push_back(node::join_attempt(member->db().node()));
  }
  const bool is_alone = members.size() == 1;
  for (auto* member : members) {
    auto& db = member->db();
    const auto id = member->server_->id();
    stop_on_error(is_alone ? node::begin_raft_groups(db.log(), id)
                           : node::begin_initial_groups(db.log(), initial, id));
    stop_on_error(node::save_identity(
      db.node(), {id, map.cluster, is_alone ? cluster_map{} : map}));
    member->token_keys_ = initial.token_secret;
    member->start_node();
  }
}

void machine::join(machine& member) {
  join_request request;
  request.cluster_name = server_->options.cluster.name;
  request.cluster_address = server_->address().cluster_address;
  request.client_url = server_->address().client_url;
  request.wanted = server_->id();
  request.attempt = node::join_attempt(db().node());
  request.program = this_program();
  request.cluster = member.server_->identity.cluster;
  const auto on_response
    = [this, &member](const caf::expected<join_response>& joined) {
        running().after(200 * millisecond, [this, &member, joined] {
          if (!joined)
            return join(member);
          token_keys_ = joined->token_secret;
          stop_on_error(node::save_identity(
            db().node(), {joined->node, joined->cluster, joined->map}));
          start_node();
        });
      };
  member.running().system().spawn(
    [=, gate = member.server_->gate](caf::event_based_actor* self) {
      ask(self, gate, request).then(on_response);
    });
}

void machine::start_node() {
  auto& core = server_->core;
  stop_on_error(node::load_identity(db().node(), server_->identity));
  core.load(server_->identity, token_keys_);
  core.start();
  const gate_parts parts{core.link_manager(), services().actors.controller,
                         server_->identity.cluster,
                         [](auto&) { return std::nullopt; }};
  server_->gate = spawn_gate(running().system(), [parts] { return parts; });
  site_.links.listen(number, running(), server_->gate);
  server_->tick();
}

void machine::crash(bool loses_power) {
  running().is_dead = true;
  if (loses_power)
    drive.lose_power();
  else
    site_.links.reset_connections(number);
  for (const auto& socket : sockets())
    socket->cut(loses_power ? second : millisecond);
  for (const auto& respond : server_->http_callers)
    respond({});
}

void machine::begin_shutdown() {
  running().after(0, [&node = services()] {
    node.status.stopping = true;
    caf::anon_send(node.actors.rebalancer, quiesce{});
  });
}

void machine::restart() {
  server_ = new server{*this};
  start_node();
}

std::shared_ptr<web_socket> machine::connect(std::string name,
                                             socket_events events) {
  auto socket = std::make_shared<web_socket>(
    site_.loop, running(), server_->stalls, std::move(name), std::move(events));
  socket->open(*site_.loop.random().pick(server_->core.acceptors()));
  return server_->sockets.emplace_back(std::move(socket));
}

void machine::http(http_request request,
                   std::function<void(http_response)> done) {
  auto& loop = site_.loop;
  const auto label
    = running().name + " " + request.method + " " + request.target;
  loop.trace("http > ", label, " ", request.body);
  const auto is_done = std::make_shared<bool>();
  const auto respond = [=, &loop](const http_response& response) {
    if (!std::exchange(*is_done, true))
      loop.after(millisecond, [=, &loop] {
        loop.trace("http < ", label, " ", std::to_string(response.status), " ",
                   response.body);
        done(response);
      });
  };
  server_->http_callers.emplace_back(respond);
  loop.after(running().is_dead ? 0 : http_timeout, [respond] { respond({}); });
  running().after(millisecond, [=, this] {
    if (*is_done) // the client gave up while the node was paused
      return;
    const auto bearer = request.token.empty() ? "" : "Bearer " + request.token;
    net::http_request parsed;
    parsed.method = parse_method(request.method);
    parsed.target = request.target;
    parsed.authorization = bearer;
    parsed.body = request.body;
    server_->serve(parsed, [respond](const net::http_response& response) {
      respond({static_cast<int>(response.status), response.body});
    });
  });
}

std::string machine::admin_token() const {
  const auto now = site_.loop.unix_time_ms();
  return server_->core.tokens().issue_admin(now + in_ms(std::chrono::hours{12}),
                                            now);
}

bool machine::is_ready() const {
  return server_->frontend.ready()
         && server_->services->status.shards_ready == limits::shard_count;
}

process& machine::running() {
  return server_->self;
}

node_services& machine::services() {
  return *server_->services;
}

storage::database& machine::db() {
  return server_->db;
}

const std::vector<std::shared_ptr<web_socket>>& machine::sockets() {
  return server_->sockets;
}

} // namespace caucus::simulator
