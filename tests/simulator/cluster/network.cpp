// Carries serialised messages between actor systems. As with TCP, a connection
// delivers in order, and a partition delays its data until it times out. As
// with CAF's remoting, a broken connection terminates its actor proxies, and
// never responds to their pending requests.
#include "tests/simulator/cluster/network.hpp"

#include "actors/messages/type_ids.hpp"

#include <deque>

namespace caucus::simulator {

namespace {

constexpr micros retransmission_time = 200 * millisecond;

class remote_actor final : public caf::actor_proxy {
public:
  using sink = std::function<void(const caf::mailbox_element&)>;

  remote_actor(caf::actor_config& config, sink send)
    : actor_proxy(config), send_(std::move(send)) {}

  using actor_proxy::enqueue;
  bool enqueue(caf::mailbox_element_ptr mail, caf::execution_unit*) override {
    send_(*mail);
    return true;
  }

  void kill_proxy(caf::execution_unit* unit, caf::error reason) override {
    cleanup(std::move(reason), unit);
  }

private:
  sink send_;
};

} // namespace

/// One end of a connection.
class network::endpoint {
public:
  endpoint(network& net, std::size_t node, process& owner)
    : node(node), owner(owner), net_(net), heard_(net.loop_.now()) {}

  void open(endpoint& other) {
    peer = &other;
    beat();
  }

  void close() {
    send([this] { peer->close(); });
    if (std::exchange(is_open, false) && !owner.is_dead)
      for (const auto& [id, proxy] : proxies_)
        kill(proxy);
  }

  /// This process's handle for an actor of the peer.
  caf::strong_actor_ptr proxy_of(const caf::strong_actor_ptr& actor) {
    if (!actor)
      return nullptr;
    auto& proxy = proxies_[actor->id()];
    if (!proxy) {
      auto& system = owner.system();
      caf::actor_config config;
      proxy = caf::make_actor<remote_actor, caf::strong_actor_ptr>(
        system.next_actor_id(), system.node(), &system, config,
        std::bind_front(&endpoint::send_mail, this, actor));
    }
    return proxy;
  }

  const std::size_t node;
  process& owner;
  endpoint* peer = nullptr;
  bool is_open = true;

private:
  static void kill(const caf::strong_actor_ptr& proxy) {
    static_cast<caf::actor_proxy*>(proxy->get())
      ->kill_proxy(nullptr, caf::exit_reason::remote_link_unreachable);
  }

  void beat() {
    if (net_.loop_.now() - heard_
        > in_ms(limits::remoting_timeout) * millisecond)
      close();
    send([] {});
    if (is_open)
      owner.after(in_ms(limits::remoting_heartbeat) * millisecond,
                  [this] { beat(); });
  }

  void send_mail(const caf::strong_actor_ptr& to,
                 const caf::mailbox_element& mail) {
    // Only the handshake carries an actor handle, which needs a proxy.
    auto content = mail.payload;
    link_peer_actor handle;
    if (content.size() == 2 && content.match_element<link_peer_actor>(1))
      handle
        = std::exchange(content.get_mutable_as<link_peer_actor>(1), nullptr);
    caf::byte_buffer bytes;
    if (!caf::binary_serializer{owner.system(), bytes}.apply(content))
      net_.loop_.fail("cannot serialise " + to_string(content));
    send(
      [=, this, bytes = std::move(bytes), from = mail.sender, id = mail.mid] {
        to->enqueue(peer->proxy_of(from), id, peer->decode(bytes, handle),
                    nullptr);
      });
  }

  caf::message decode(const caf::byte_buffer& bytes,
                      const link_peer_actor& handle) {
    caf::message content;
    if (!caf::binary_deserializer{owner.system(), bytes}.apply(content))
      net_.loop_.fail("cannot deserialise a peer's message");
    if (handle)
      content.get_mutable_as<link_peer_actor>(1)
        = caf::actor_cast<link_peer_actor>(
          proxy_of(caf::actor_cast<caf::strong_actor_ptr>(handle)));
    return content;
  }

  /// Runs `arrive` in the peer's process.
  void send(action arrive) {
    if (!is_open)
      return;
    const auto latency = net_.draw_latency(node, peer->node);
    in_flight_.emplace_back(net_.loop_.now() + latency, std::move(arrive));
    if (in_flight_.size() == 1)
      deliver_after(latency);
  }

  void deliver_after(micros delay) {
    peer->owner.after(delay, [this] {
      if (!peer->is_open)
        return;
      if (net_.between(node, peer->node).cuts > 0)
        return deliver_after(retransmission_time);
      peer->heard_ = net_.loop_.now();
      in_flight_.front().second();
      in_flight_.pop_front();
      if (!in_flight_.empty())
        deliver_after(in_flight_.front().first - net_.loop_.now());
    });
  }

  network& net_;
  micros heard_;
  std::deque<std::pair<micros, action>> in_flight_; // with the time of arrival
  std::map<caf::actor_id, caf::strong_actor_ptr> proxies_; // by the peer's id
};

network::network(event_loop& loop)
  : loop_(loop), latency_(loop.random().one_of<micros>({200, 2000, 10'000})) {}

micros network::draw_latency(std::size_t from, std::size_t to) {
  const auto longest = latency_ + between(from, to).delay;
  return between(from, to).latency
         + loop_.random().between(longest / 4, longest);
}

void network::spread_out(std::size_t node_count) {
  loop_.trace("the nodes are 30 to 80 ms apart");
  latency_ = 200;
  for (std::size_t a = 0; a < node_count; ++a)
    for (std::size_t b = 0; b < a; ++b)
      between(a, b).latency = between(b, a).latency
        = loop_.random().between(15, 40) * millisecond;
}

void network::listen(std::size_t node, process& server, gate_actor gate) {
  listeners_[address_of(node)] = {node, &server, std::move(gate)};
}

void network::reset_connections(std::size_t node) {
  for (const auto& end : endpoints_)
    if (end->node == node)
      end->close();
}

dialer_actor network::spawn_dialer(std::size_t node, process& client) {
  return dialers_.emplace_back() = client.system().spawn(
           [=, this, &client](
             dialer_actor::pointer self) -> dialer_actor::behavior_type {
             return {[=, this, &client](
                       const std::string& address) -> caf::result<gate_actor> {
               const auto found = listeners_.find(address);
               if (found == listeners_.end())
                 return caf::make_error(errc::unavailable, "no such host");
               const auto& target = found->second;
               auto promise = self->make_response_promise<gate_actor>();
               client.after(draw_latency(node, target.node)
                              + draw_latency(target.node, node),
                            [=, this, &client, &target] {
                              dial(node, client, target, promise);
                            });
               return promise;
             }};
           });
}

void network::dial(std::size_t node, process& client, const listener& target,
                   caf::typed_response_promise<gate_actor> promise) {
  const auto fail_after = [&](std::chrono::milliseconds wait, std::string why) {
    client.after(wait.count() * millisecond, [=]() mutable {
      promise.deliver(caf::make_error(errc::unavailable, why));
    });
  };
  if (between(node, target.node).cuts + between(target.node, node).cuts > 0)
    return fail_after(limits::link_connect_timeout, "connection timed out");
  if (target.server->is_dead)
    return fail_after({}, "connection refused");
  if (target.server->is_paused)
    return fail_after(limits::link_hello_timeout, "no handshake in time");
  // CAF keeps one connection for each pair of processes.
  auto own = std::ranges::find_if(endpoints_, [&](const auto& end) {
    return end->is_open && &end->owner == &client
           && &end->peer->owner == target.server;
  });
  if (own == endpoints_.end()) {
    own = endpoints_.insert(
      own, {std::make_shared<endpoint>(*this, node, client),
            std::make_shared<endpoint>(*this, target.node, *target.server)});
    own[0]->open(*own[1]);
    own[1]->open(*own[0]);
  }
  promise.deliver(caf::actor_cast<gate_actor>(
    (*own)->proxy_of(caf::actor_cast<caf::strong_actor_ptr>(target.gate))));
}

} // namespace caucus::simulator
