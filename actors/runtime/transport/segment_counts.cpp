// Finds a node's socket in the routing table of CAF's wire protocol (BASP).
#include "actors/runtime/transport/segment_counts.hpp"

#include "actors/runtime/transport/middleman.hpp"

#include <caf/io/basp_broker.hpp>
#include <caf/io/middleman.hpp>

namespace caucus {

void read_segment_counts(caf::actor_system& system, const caf::node_id& peer,
                         std::function<void(net::tcp_segments)> then) {
  if (!find_middleman(system).actor)
    return;
  auto& network = system.middleman();
  network.backend().post([&network, peer, then = std::move(then)] {
    const auto handle = network.get_named_broker(std::string{"BASP"});
    if (!handle) // the node is shutting down
      return;
    auto& broker = dynamic_cast<caf::io::basp_broker&>(
      *caf::actor_cast<caf::abstract_actor*>(handle));
    if (const auto connection = broker.instance.tbl().lookup_direct(peer))
      then(net::tcp_segment_counts(static_cast<int>(connection->id())));
  });
}

} // namespace caucus
