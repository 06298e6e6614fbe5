// Decides whether a node's network is healthy enough to lead shards.
#include "cluster/network_health.hpp"

#include "support/recent_samples.hpp"

namespace caucus::cluster {

void network_health::look_at_loss(const link_latencies& links, mono_ms now) {
  std::size_t lossy_links = 0;
  bool has_better_peer = false;
  bool has_unexplained_link = false;
  for (const auto& [peer, link] : links) {
    lossy_links += link.is_lossy ? 1 : 0;
    has_better_peer |= !link.is_peer_lossy;
    has_unexplained_link |= link.is_up && link.is_lossy && !link.is_peer_lossy;
  }
  has_mostly_lossy_links_ = links.size() > 1 && 2 * lossy_links > links.size();
  lossy_.observe(has_mostly_lossy_links_ && has_better_peer, now);
  lossy_link_.observe(
    has_mostly_lossy_links_ ? !has_better_peer : has_unexplained_link, now);
}

void network_health::look(const link_latencies& links, mono_ms now) {
  look_at_loss(links, now);
  std::vector<std::int64_t> round_trips;
  for (const auto& [peer, link] : links)
    if (link.round_trip_us != 0)
      round_trips.push_back(link.round_trip_us);
  round_trip_us_ = median_of(std::move(round_trips));

  const auto margin
    = in_us(is_slow() ? limits::network_well : limits::network_slow);
  bool has_faster_peer = false;
  bool has_unexplained_link = false;
  for (const auto& [peer, link] : links) {
    const auto excess = round_trip_us_ - link.peer_round_trip_us;
    // Retransmissions make round trips erratic, so they prove nothing.
    if (link.is_peer_lossy)
      continue;
    has_faster_peer |= link.peer_round_trip_us != 0 && excess >= margin;
    const bool is_peer_slow = -excess >= in_us(limits::network_well);
    has_unexplained_link
      |= link.is_up && !is_peer_slow
         && link.round_trip_us >= in_us(limits::network_slow);
  }
  // With a single link, the fault may be at either end.
  slow_.observe(has_faster_peer && links.size() > 1, now);
  slow_link_.observe(has_unexplained_link && !is_slow(), now);
}

} // namespace caucus::cluster
