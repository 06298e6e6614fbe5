// Messages of the scrub, which verifies data at rest.
#pragma once

#include "cluster/replica_comparison.hpp"
#include "model/cluster/scrub_state.hpp"
#include "storage/rocks/shard_hashes.hpp"

namespace caucus {

/// Asks a node for the progress of its scrub.
struct scrub_call {
  static constexpr version_number added_in = 5;

  bool starts = false; // start a manual scrub first, replacing a running one
};

/// The running or the last scrub of one node.
struct scrub_report {
  static constexpr version_number added_in = 5;

  bool is_running = false;
  std::uint32_t percent = 0;
  /// The shards whose replicas this node has compared and found equal.
  std::vector<shard_id> equal_shards{};
  std::vector<std::string> damage{};
  std::vector<std::string> unchecked{};
};

/// Makes a replica continue the hash that the Raft command `start_hash` with
/// this `id` has begun. The sender throttles the work.
struct advance_hash {
  static constexpr version_number added_in = 5;

  shard_id shard{};
  std::uint64_t id = 0;
};

/// Notifies a node of how its replica compares with the others.
struct replica_compared {
  static constexpr version_number added_in = 5;

  shard_id shard{};
  cluster::replica_verdict verdict = cluster::replica_verdict::agrees;
};

} // namespace caucus
