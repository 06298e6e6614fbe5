// Connects nodes using CAF's wire protocol (BASP) over mutual TLS.
//
// Workarounds for CAF 0.18.7:
// - Anyone who reaches a plaintext BASP port can spawn and kill actors. We
//   require TLS with the cluster secret or CA, or listen on loopback only.
// - CAF's TLS module has bugs. middleman.cpp replaces it.
// - Automatic connections open a plaintext port on all interfaces, so they are
//   disabled.
// - CAF aborts a handshake that coincides with its heartbeat tick.
//   middleman.cpp prevents that.
// - Two nodes can disagree on which connection they use. middleman.cpp closes
//   such connections.
// - A request gets no error when its connection closes. `call_gate` adds one.
// - Messages that CAF's I/O thread has not read at shutdown leak. end_remoting
//   waits for the thread.
// - connect(2) blocks, and handshakes have no timeout. `dial` bounds both.
#include "actors/cluster/link/remoting.hpp"

#include "actors/messages/type_ids.hpp"
#include "actors/runtime/blocking.hpp"
#include "actors/runtime/transport/middleman.hpp"
#include "net/admission/client_address.hpp"
#include "net/discovery/tcp_connect.hpp"
#include "support/host_port.hpp"

#include <caf/io/all.hpp>

#include <future>
#include <memory>
#include <set>
#include <utility>

namespace caucus {

namespace {

/// The interface name advertised on the cluster port. By default CAF advertises
/// C++ message type names, which can change between versions.
constexpr const char* gate_name = "caucus.gate";

/// Checks that the remote actor is a Caucus node's entry point (`gate_actor`).
expected<gate_actor, dial_error> to_gate(const std::string& address,
                                         caf::strong_actor_ptr found,
                                         const std::set<std::string>& speaks) {
  if (!found || !speaks.contains(gate_name))
    return unexpected{
      dial_error{errc::forbidden, address + " is not a Caucus node"}};
  return caf::actor_cast<gate_actor>(std::move(found));
}

/// Blocks until the response arrives, the connection closes or `limit` passes.
template <class Response, class Request>
caf::expected<Response>
call_gate(caf::actor_system& system, const gate_actor& gate,
          const Request& request, std::chrono::milliseconds limit) {
  const auto result = std::make_shared<std::promise<caf::expected<Response>>>();
  auto future = result->get_future();
  // A blocking actor cannot wait for a response and a monitor at once.
  system.spawn<caf::hidden>([=](caf::event_based_actor* self) {
    const auto finish = [self, result, watched = gate.address()](
                          caf::expected<Response> outcome) {
      result->set_value(std::move(outcome));
      self->demonitor(watched);
      self->quit();
    };
    self->monitor(gate);
    self->set_down_handler([finish](const caf::down_msg&) {
      finish(caf::make_error(errc::timeout, "the connection was lost"));
    });
    self->request(gate, limit, request)
      .then([finish](const Response& response) { finish(response); },
            [finish](const caf::error& why) { finish(why); });
  });
  return future.get();
}

template <class Response, class Request>
expected<Response, dial_error>
ask_gate(caf::actor_system& system, const std::string& address,
         const Request& request, std::chrono::milliseconds limit) {
  auto found = dial(system, address);
  if (!found)
    return unexpected{found.error()};
  auto response = call_gate<Response>(system, *found, request, limit);
  if (response)
    return std::move(*response);
  const auto& why = response.error();
  const auto text = text_of(why);
  return unexpected{
    dial_error{to_errc(why),
               address + ": " + (text.empty() ? to_string(why) : text), true}};
}

struct dialer_state {
  static inline const char* name = "dialer";

  explicit dialer_state(dialer_actor::pointer self) : system(self->system()) {}

  dialer_actor::behavior_type make_behavior() {
    return {[this](const std::string& address) -> caf::result<gate_actor> {
      auto found = dial(system, address);
      if (!found)
        return caf::make_error(found.error().code, found.error().text);
      return *found;
    }};
  }

  caf::actor_system& system;
};

} // namespace

expected<void> validate_remoting(const remoting_options& options) {
  const auto& tls = options.tls;
  if (tls.has_certificates()
      && (tls.ca.empty() || tls.certificate.empty() || tls.key.empty()))
    return unexpected{
      "TLS between nodes requires --tls-ca, --tls-cert and --tls-key"};
  if (!tls.any() && !net::is_loopback(options.host))
    return unexpected{
      "without TLS, the cluster port must be on loopback: listen on "
      "127.0.0.1, or set --cluster-secret-file"};
  return {};
}

expected<void> load_remoting_tls(const remoting_options& options) {
  if (!options.tls.any())
    return {};
  auto loaded = load_tls(options.tls);
  if (!loaded)
    return unexpected{loaded.error()};
  options.context->set(std::move(*loaded));
  return {};
}

expected<void> configure_remoting(caf::actor_system_config& config,
                                  const remoting_options& options) {
  config.load<caf::io::middleman>();
  const auto tls = load_remoting_tls(options);
  if (tls)
    load_own_middleman(config, options.context, options.on_handshake_failure);
  config.set("caf.middleman.enable-automatic-connections", false);
  config.set("caf.middleman.heartbeat-interval",
             caf::timespan{limits::remoting_heartbeat});
  config.set("caf.middleman.connection-timeout",
             caf::timespan{limits::remoting_timeout});
  // CAF needs no threads for decoding: the cluster link actors decode their
  // batches themselves.
  config.set("caf.middleman.workers", std::size_t{0});
  if (!tls)
    return unexpected{"TLS between nodes: " + tls.error()};
  return {};
}

void lock_down(caf::actor_system& system) {
  for (const auto* name : {"SpawnServ", "ConfigServ"}) {
    if (const auto server = system.registry().get(name))
      caf::anon_send_exit(caf::actor_cast<caf::actor>(server),
                          caf::exit_reason::kill);
    system.registry().erase(name);
  }
}

expected<std::uint16_t> open_gate(caf::actor_system& system,
                                  const gate_actor& gate,
                                  const remoting_options& options) {
  expected<std::uint16_t> result;
  caf::scoped_actor self{system, true};
  self
    ->request(find_middleman(system).actor, caf::infinite, caf::publish_atom_v,
              options.port, caf::actor_cast<caf::strong_actor_ptr>(gate),
              std::set<std::string>{gate_name}, options.host, true)
    .receive([&](std::uint16_t port) { result = port; },
             [&](const caf::error& why) {
               result = unexpected{"cannot listen on " + options.host + ":"
                                   + std::to_string(options.port) + ": "
                                   + to_string(why)};
             });
  return result;
}

void close_gate(caf::actor_system& system, const gate_actor& gate,
                std::uint16_t port) {
  // Ignore the result: one CAF actor owns all ports, so an error only means
  // that the port is already closed.
  (void)system.middleman().unpublish(gate, port);
}

expected<gate_actor, dial_error> dial(caf::actor_system& system,
                                      const std::string& address) {
  const auto where = split_address(address);
  if (!where || where->port == 0)
    return unexpected{
      dial_error{errc::bad_request, address + " is not HOST:PORT"}};
  const auto [connector, over_tls] = find_middleman(system);
  // Without TLS, nothing proves that the other end is a node of this cluster.
  if (!over_tls && !net::is_loopback(where->host))
    return unexpected{dial_error{
      errc::forbidden, address
                         + " is a remote address: a cluster link without TLS "
                           "is for loopback only"}};
  auto socket
    = net::tcp_connect(where->host, where->port, limits::link_connect_timeout);
  if (!socket)
    return unexpected{
      dial_error{errc::unavailable, address + ": " + socket.error()}};
  const auto offer = offer_socket(connector, *where, std::move(*socket));
  expected<gate_actor, dial_error> result;
  caf::scoped_actor self{system, true};
  self
    ->request(connector, limits::link_hello_timeout, caf::connect_atom_v,
              where->host, where->port)
    .receive(
      [&](const caf::node_id&, const caf::strong_actor_ptr& found,
          const std::set<std::string>& speaks) {
        result = to_gate(address, found, speaks);
      },
      [&, tls = over_tls](const caf::error& why) {
        // Replace CAF's cryptic error with a hint for the operator.
        const auto* hint
          = why == caf::sec::request_timeout ? " in time"
            : tls ? " (check that both nodes use the same cluster secret or CA)"
                  : "";
        result = unexpected{
          dial_error{errc::unavailable, "no handshake with " + address + hint}};
      });
  return result;
}

expected<join_response, dial_error>
ask_to_join(caf::actor_system& system, const std::string& address,
            const join_request& request, std::chrono::milliseconds limit) {
  return ask_gate<join_response>(system, address, request, limit);
}

expected<cluster::greeting, dial_error>
ask_for_greeting(caf::actor_system& system, const std::string& address,
                 const cluster::greeting& own) {
  return ask_gate<cluster::greeting>(system, address, own,
                                     limits::link_hello_timeout);
}

dialer_actor spawn_dialer(caf::actor_system& system) {
  using impl = with_named_thread<dialer_actor::stateful_impl<dialer_state>>;
  return system.spawn<impl, caf::detached>();
}

} // namespace caucus
