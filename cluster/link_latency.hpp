// The data with which nodes measure and compare their round-trip times.
#pragma once

#include "model/ids.hpp"
#include "support/version_marks.hpp"

#include <cstdint>
#include <map>

namespace caucus::cluster {

/// The timestamps in a heartbeat. As in RTCP, each end compares only readings
/// of its own monotonic clock.
struct ping_timing {
  static constexpr version_number added_in = 5;

  std::int64_t sent_us = 0;
  /// The `sent_us` of the last heartbeat that the sender received, plus the
  /// time since then. 0: the receiver must take no sample.
  std::int64_t echo_us = 0;
  std::int64_t node_round_trip_us = 0; // see network_health.hpp; 0: unknown
  bool loses_packets = false;          // from the sender, on this link
  bool is_node_lossy = false;          // see network_health.hpp

  static constexpr std::tuple added_fields{
    added_field{&ping_timing::loses_packets, 6},
    added_field{&ping_timing::is_node_lossy, 6}};
};

/// The latest measurements of one cluster link. They outlive its connection, so
/// that a peer's failure does not change which node is considered slow.
struct link_latency {
  std::int64_t round_trip_us = 0;
  std::int64_t peer_round_trip_us = 0; // the peer's `network_health` value
  bool is_up = false;
  bool is_lossy = false; // in either direction
  bool is_peer_lossy = false;
};

/// By peer. Contains only the links that have been measured.
using link_latencies = std::map<node_id, link_latency>;

} // namespace caucus::cluster
