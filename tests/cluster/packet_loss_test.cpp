// Tests which links and nodes are blamed for lost packets.
#include "cluster/network_health.hpp"
#include "cluster/packet_loss_meter.hpp"

#include <doctest/doctest.h>

#include <functional>
#include <random>
#include <set>
#include <vector>

namespace packet_loss_test {

using namespace caucus;
using namespace caucus::cluster;
using node_set = std::set<std::uint16_t>;

struct tcp_connection {
  /// Sends this many segments in each of `heartbeats` intervals.
  void send(int heartbeats, int segments, unsigned loss_percent) {
    for (int i = 0; i < heartbeats; ++i) {
      for (int segment = 0; segment < segments; ++segment)
        ++(random() % 100 < loss_percent ? lost : delivered);
      meter.observe(delivered, lost);
    }
  }

  std::minstd_rand random;
  std::uint32_t delivered = 0;
  std::uint32_t lost = 0;
  packet_loss_meter meter{};
};

TEST_CASE("a link is lossy while it keeps losing packets") {
  for (unsigned seed = 1; seed <= 20; ++seed)
    for (const int segments : {4, 50, 2000}) {
      CAPTURE(seed);
      CAPTURE(segments);
      tcp_connection link{std::minstd_rand{seed}};
      link.send(100, segments, 1);
      CHECK_FALSE(link.meter.is_lossy());
      link.send(20, segments, 100); // a partition
      link.send(8, segments, 0);
      CHECK_FALSE(link.meter.is_lossy());
      link.delivered = link.lost = 0; // a new connection
      link.send(60, segments, 30);
      CHECK(link.meter.is_lossy());
      link.send(20, segments, 0);
      CHECK_FALSE(link.meter.is_lossy());
    }
}

/// Returns the lossy nodes, and the nodes that report a lossy link.
std::pair<node_set, node_set>
find_blamed(std::uint16_t size,
            const std::function<bool(std::uint16_t, std::uint16_t)>& loses) {
  std::vector<network_health> nodes(size);
  for (mono_ms now = 0; now < 30'000; now += 500)
    for (std::uint16_t a = 0; a < size; ++a) {
      link_latencies links;
      for (std::uint16_t b = 0; b < size; ++b)
        if (a != b)
          links[node_id{b}] = {100, 100, true, loses(a, b) || loses(b, a),
                               nodes[b].has_mostly_lossy_links()};
      nodes[a].look(links, now);
    }
  std::pair<node_set, node_set> blamed;
  for (std::uint16_t a = 0; a < size; ++a) {
    if (nodes[a].is_lossy())
      blamed.first.insert(a);
    if (nodes[a].has_lossy_link())
      blamed.second.insert(a);
  }
  return blamed;
}

TEST_CASE("only a node whose links lose packets is blamed") {
  using blamed = std::pair<node_set, node_set>;
  for (const std::uint16_t size : {3, 4, 5, 9}) {
    CAPTURE(size);
    CHECK(find_blamed(size, [](int from, int) { return from == 1; })
          == blamed{{1}, {}});
    CHECK(find_blamed(size, [](int from, int to) { return from + to == 1; })
          == blamed{{}, {0, 1}});
    const auto all = find_blamed(size, [](int, int) { return true; });
    CHECK(all.first.empty());
    CHECK(all.second.size() == size);
  }
}

} // namespace packet_loss_test
