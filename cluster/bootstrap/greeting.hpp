// The discovery messages that nodes exchange before they belong to the same
// cluster: the node's identity and its bootstrap vote.
#pragma once

#include "model/cluster/cluster.hpp"

#include <compare>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

namespace caucus::cluster {

/// The state that the initial members of a new cluster must agree on.
struct initial_cluster {
  /// The first cluster map (the node list and replica placement). Its nodes are
  /// the initial members, which are voters in every Raft group.
  cluster_map map{};
  /// The data directory id of each node, in the order of `map.nodes`.
  std::vector<std::uint64_t> directory_ids{};
  std::string token_secret{};

  static constexpr version_number added_in = 3;
  bool operator==(const initial_cluster&) const = default;
};

/// A Paxos ballot: one node's attempt to get a proposal accepted.
struct ballot {
  std::uint64_t number = 0; // 0 means no ballot
  std::uint64_t proposer = 0;

  static constexpr version_number added_in = 3;
  auto operator<=>(const ballot&) const = default;
};

/// A node's Paxos state during bootstrap. The node must persist it before
/// sending it to other nodes.
struct bootstrap_vote {
  /// The data directory's random id. A node that loses its disk gets a new id,
  /// so it cannot vote again under its old identity.
  std::uint64_t directory_id = 0;
  ballot promised{}; // the node rejects lower ballots
  ballot accepted{};
  /// The initial cluster that this node accepted in the Paxos ballot
  /// `accepted`. The node keeps it after bootstrap, so that slower nodes can
  /// learn the outcome.
  initial_cluster proposal{};

  static constexpr version_number added_in = 3;
  bool operator==(const bootstrap_vote&) const = default;
};

/// A node's description of itself, used as both discovery request and response.
struct greeting {
  std::string cluster_name{};
  cluster_id cluster{}; // 0 until the node belongs to a cluster
  node_row row{};       // the node's details, without a node id
  bootstrap_vote vote{};
  /// The value of `--bootstrap-expect`. If 0, the node does not vote.
  std::uint16_t expected = 0;
  std::optional<node_id> wanted{};
  program_format program{};
  /// The nodes that the sender has reached. Sharing them lets all nodes
  /// discover each other through one common seed.
  std::vector<std::string> addresses{};
  /// The corruption that ends the sender's process. Empty in other greetings.
  std::string damage{};

  static constexpr version_number added_in = 3;
  static constexpr std::tuple added_fields{added_field{&greeting::damage, 6}};
};

} // namespace caucus::cluster
