// Simulates the heartbeats between nodes, and checks which nodes conclude that
// their network is slow.
#include "cluster/network_health.hpp"
#include "cluster/round_trip_meter.hpp"
#include "model/limits.hpp"

#include <doctest/doctest.h>

#include <functional>
#include <random>
#include <set>

namespace network_health_test {

using namespace caucus;
using namespace std::chrono_literals;
using std::chrono::milliseconds;

namespace {

using node_set = std::set<std::size_t>;
constexpr unsigned seed_count = 20;

/// Nodes that use `round_trip_meter` and `network_health` as the link and the
/// rebalancer do. Every link delivers in order, as TCP does.
class mesh {
public:
  struct link {
    std::optional<cluster::round_trip_meter> meter;
    mono_ms delay = 0; // one way, to the peer
    unsigned loss_percent = 0;
    bool is_congested = false;
    mono_ms last_arrival = 0;
  };

  struct node {
    std::vector<link> links{};
    cluster::link_latencies latencies{};
    cluster::network_health health{};
    mono_ms clock_offset = 0;
    mono_ms cpu_wait_max = 0; // before each event
    bool is_dead = false;
    unsigned times_slow = 0;
  };

  mesh(std::size_t count, unsigned seed) : nodes(count), random_(seed) {
    for (std::size_t a = 0; a < count; ++a) {
      nodes[a].clock_offset = draw(1, 1'000'000);
      nodes[a].links.resize(count);
      after(draw(0, 250), [this, a] { look(a); });
      for (std::size_t b = 0; b < count; ++b) {
        nodes[a].links[b].meter.emplace(clock_of(a));
        if (a != b)
          after(draw(0, 500), [this, a, b] { tick(a, b); });
      }
    }
  }

  mono_ms draw(mono_ms low, mono_ms high) {
    return low + static_cast<mono_ms>(random_() % (high - low + 1));
  }

  /// Calls `change` for the link from each peer to `one`, and back.
  void change_links(std::size_t one, const std::function<void(link&)>& change) {
    for (std::size_t peer = 0; peer < nodes.size(); ++peer) {
      change(nodes[one].links[peer]);
      change(nodes[peer].links[one]);
    }
  }

  void set_round_trip(std::size_t one, mono_ms time) {
    change_links(one, [time](link& each) { each.delay = time / 2; });
  }

  void run_for(milliseconds time) {
    const auto end = now_ + time.count();
    while (events_.begin()->first <= end) {
      const auto event = events_.extract(events_.begin());
      now_ = event.key();
      event.mapped()();
    }
    now_ = end;
  }

  node_set find(const std::function<bool(const node&)>& matches) const {
    node_set found;
    for (std::size_t i = 0; i < nodes.size(); ++i)
      if (!nodes[i].is_dead && matches(nodes[i]))
        found.insert(i);
    return found;
  }
  node_set slow() const {
    return find([](const node& one) { return one.health.is_slow(); });
  }
  node_set ever_slow() const {
    return find([](const node& one) { return one.times_slow > 0; });
  }
  node_set with_slow_link() const {
    return find([](const node& one) { return one.health.has_slow_link(); });
  }
  bool is_calm(std::size_t a, std::size_t b) const {
    return nodes[a].links[b].meter->is_calm(clock_of(a));
  }

  std::vector<node> nodes;

private:
  mono_us clock_of(std::size_t a) const {
    return (now_ + nodes[a].clock_offset) * 1000;
  }

  void after(mono_ms delay, std::function<void()> event) {
    events_.emplace(now_ + delay, std::move(event));
  }

  void look(std::size_t a) {
    after(in_ms(limits::rebalancer_tick), [this, a] { look(a); });
    auto& own = nodes[a];
    for (auto& [peer, latency] : own.latencies)
      latency.is_up = !nodes[peer.value()].is_dead;
    const bool was_slow = own.health.is_slow();
    own.health.look(own.latencies, clock_of(a) / 1000);
    own.times_slow += own.health.is_slow() && !was_slow ? 1 : 0;
  }

  void tick(std::size_t a, std::size_t b) {
    after(in_ms(limits::link_ping_interval) + draw(0, nodes[a].cpu_wait_max),
          [this, a, b] { tick(a, b); });
    auto& out = nodes[a].links[b];
    out.meter->tick(clock_of(a));
    if (nodes[a].is_dead)
      return;
    const cluster::ping_timing ping{
      clock_of(a), out.meter->take_echo(out.is_congested, clock_of(a)),
      nodes[a].health.round_trip_us()};
    auto delay = out.delay + draw(0, nodes[b].cpu_wait_max);
    // TCP retransmits after 200 ms, and doubles that time after each loss.
    for (auto wait = 200; wait < 2000 && draw(1, 100) <= out.loss_percent;
         wait *= 2)
      delay += wait;
    out.last_arrival = std::max(out.last_arrival, now_ + delay);
    after(out.last_arrival - now_, [this, a, b, ping] { receive(b, a, ping); });
  }

  void receive(std::size_t a, std::size_t b, const cluster::ping_timing& ping) {
    auto& in = nodes[a].links[b];
    in.meter->receive(ping, in.is_congested, clock_of(a));
    if (const auto time = in.meter->round_trip_us(); time != 0)
      nodes[a].latencies[node_id{static_cast<std::uint16_t>(b)}]
        = {time, ping.node_round_trip_us, true};
  }

  std::minstd_rand random_;
  mono_ms now_ = 0;
  std::multimap<mono_ms, std::function<void()>> events_;
};

/// Runs `test` on healthy clusters of these sizes, with a random node.
void for_each_mesh(std::initializer_list<std::size_t> sizes,
                   const std::function<void(mesh&, std::size_t)>& test) {
  for (const auto size : sizes)
    for (unsigned seed = 1; seed <= seed_count; ++seed) {
      CAPTURE(size);
      CAPTURE(seed);
      mesh net{size, seed};
      net.run_for(15s);
      test(net, net.draw(0, size - 1));
    }
}

} // namespace

TEST_CASE("only the slow node is blamed, once, until it has recovered") {
  for_each_mesh({3, 4, 5, 6}, [](mesh& net, std::size_t one) {
    const auto time = net.draw(150, 600) * 2;
    const auto way = net.draw(0, 2); // outbound, inbound or both
    for (std::size_t peer = 0; peer < net.nodes.size(); ++peer) {
      const auto outbound = way == 0 ? time : way == 1 ? 0 : time / 2;
      net.nodes[one].links[peer].delay = outbound;
      net.nodes[peer].links[one].delay = time - outbound;
    }
    net.run_for(8s);
    CHECK(net.slow() == node_set{one});
    CHECK(net.nodes[one].health.round_trip_us() == time * 1000);
    net.set_round_trip(one, 200); // better, but not recovered
    net.run_for(30s);
    CHECK(net.slow() == node_set{one});
    CHECK(net.with_slow_link().empty());
    net.set_round_trip(one, 80);
    net.run_for(6s);
    CHECK(net.slow().empty());
    CHECK(net.ever_slow() == node_set{one});
    CHECK(net.nodes[one].times_slow == 1);
  });
}

TEST_CASE("a peer's failure does not change which node is blamed") {
  for_each_mesh({3, 5}, [](mesh& net, std::size_t one) {
    net.set_round_trip(one, 600);
    net.run_for(8s);
    net.nodes[(one + 1) % net.nodes.size()].is_dead = true;
    net.run_for(30s);
    CHECK(net.slow() == node_set{one});
    net.set_round_trip(one, 0);
    net.run_for(6s);
    CHECK(net.slow().empty());
    CHECK(net.ever_slow() == node_set{one});
  });
}

TEST_CASE("two slow nodes of five are both blamed") {
  for_each_mesh({5}, [](mesh& net, std::size_t one) {
    const auto other = (one + 1) % 5;
    net.set_round_trip(one, 600);
    net.set_round_trip(other, 600);
    net.run_for(30s);
    CHECK(net.ever_slow() == node_set{one, other});
  });
}

TEST_CASE("one slow link is reported by both ends, and neither is blamed") {
  for_each_mesh({2, 3, 5}, [](mesh& net, std::size_t one) {
    const auto other = (one + 1) % net.nodes.size();
    net.nodes[one].links[other].delay = 600;
    net.run_for(20s);
    CHECK(net.with_slow_link() == node_set{one, other});
    net.nodes[one].links[other].delay = 0;
    net.run_for(6s);
    CHECK(net.with_slow_link().empty());
    CHECK(net.ever_slow().empty());
  });
}

TEST_CASE("nobody is blamed if everybody becomes slow, and recovers") {
  for_each_mesh({2, 3, 5}, [](mesh& net, std::size_t) {
    const auto time = net.draw(300, 1200);
    for (std::size_t i = 0; i < net.nodes.size(); ++i)
      net.set_round_trip(i, time);
    net.run_for(20s);
    CHECK(net.with_slow_link().size() == net.nodes.size());
    for (std::size_t i = 0; i < net.nodes.size(); ++i)
      net.set_round_trip(i, 0);
    net.run_for(10s);
    CHECK(net.ever_slow().empty());
  });
}

TEST_CASE("a wide-area cluster is healthy, but its links are not calm") {
  for_each_mesh({2, 3, 5}, [](mesh& net, std::size_t) {
    CHECK(net.is_calm(0, 1));
    for (auto& node : net.nodes)
      for (auto& link : node.links) {
        link.delay = net.draw(15, 40);
        link.loss_percent = 1;
      }
    net.run_for(60s);
    CHECK(net.ever_slow().empty());
    CHECK(net.with_slow_link().empty());
    CHECK_FALSE(net.is_calm(0, 1));
  });
}

TEST_CASE("heavy packet loss is blamed on its node, which rarely flaps") {
  for_each_mesh({3, 5}, [](mesh& net, std::size_t one) {
    net.change_links(one, [](mesh::link& each) { each.loss_percent = 50; });
    net.run_for(5min);
    CHECK(net.ever_slow() == node_set{one});
    CHECK(net.nodes[one].times_slow <= 5); // each relapse doubles the wait
  });
}

TEST_CASE("an overloaded CPU is not a slow network") {
  for_each_mesh({3, 5}, [](mesh& net, std::size_t one) {
    const bool is_everyone = net.draw(0, 1) == 0;
    for (std::size_t i = 0; i < net.nodes.size(); ++i)
      if (i == one || is_everyone)
        net.nodes[i].cpu_wait_max = net.draw(150, 2000);
    net.run_for(2min);
    CHECK(net.ever_slow().empty());
    CHECK(net.with_slow_link().empty());
    CHECK_FALSE(net.is_calm((one + 1) % 3, one));
  });
}

TEST_CASE("a queue of bulk data is not a slow network") {
  for_each_mesh({3, 5}, [](mesh& net, std::size_t one) {
    for (auto& link : net.nodes[one].links) {
      link.is_congested = true;
      link.delay = 1000;
    }
    net.run_for(30s);
    CHECK(net.ever_slow().empty());
    CHECK(net.with_slow_link().empty());
  });
}

} // namespace network_health_test
