// The network between nodes. Stands in for TCP and CAF's remoting; the cluster
// links above it are real.
#pragma once

#include "actors/messages/interfaces/link.hpp"
#include "tests/simulator/cluster/process.hpp"

namespace caucus::simulator {

class network {
public:
  /// One direction between two machines. Faults may overlap, so they add up.
  struct route {
    int cuts = 0;
    micros delay = 0;   // the most; each message draws its own
    micros latency = 0; // the same for every message
  };

  explicit network(event_loop& loop);

  [[nodiscard]] static std::string address_of(std::size_t node) {
    return "n" + std::to_string(node) + ":7000";
  }

  void listen(std::size_t node, process& server, gate_actor gate);
  dialer_actor spawn_dialer(std::size_t node, process& client);

  route& between(std::size_t from, std::size_t to) {
    return routes_[{from, to}];
  }
  /// Places the nodes 30 to 80 ms of round trip apart.
  void spread_out(std::size_t node_count);
  /// Closes the connections of `node`, and notifies its peers.
  void reset_connections(std::size_t node);

private:
  class endpoint;

  struct listener {
    std::size_t node;
    process* server;
    gate_actor gate;
  };

  micros draw_latency(std::size_t from, std::size_t to);
  void dial(std::size_t node, process& client, const listener& target,
            caf::typed_response_promise<gate_actor> promise);

  /// Never released, because a promise must not outlive its actor.
  std::vector<dialer_actor> dialers_;
  event_loop& loop_;
  micros latency_;
  std::map<std::pair<std::size_t, std::size_t>, route> routes_;
  std::map<std::string, listener> listeners_; // by address
  std::vector<std::shared_ptr<endpoint>> endpoints_;
};

} // namespace caucus::simulator
