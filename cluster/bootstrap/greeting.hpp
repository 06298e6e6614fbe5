// What nodes without a link tell each other: who they are, and how they vote.
#pragma once

#include "model/cluster/cluster.hpp"

#include <compare>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

namespace caucus::cluster {

/// All that the first members of a cluster must agree on.
struct initial_cluster {
  /// The first map. Its nodes are the initial members: they vote in every Raft
  /// group.
  cluster_map map{};
  /// The `founding_vote::folder` of each node of the map, in its order.
  std::vector<std::uint64_t> folders{};
  std::string token_secret{};

  static constexpr version_number added_in = 3;
  bool operator==(const initial_cluster&) const = default;
};

/// One node's try to get a proposal accepted.
struct ballot {
  std::uint64_t number = 0; // 0: none
  std::uint64_t founder = 0;

  static constexpr version_number added_in = 3;
  auto operator<=>(const ballot&) const = default;
};

/// A node must have this on disk before it shows it to others.
struct founding_vote {
  /// The data folder's random id. A node that loses its disk gets another one,
  /// so it never votes as its former self.
  std::uint64_t folder = 0;
  ballot promised{}; // the node accepts no lower one
  ballot accepted{};
  /// That of `accepted`. A member keeps its cluster's, for initial members that
  /// are late.
  initial_cluster proposal{};

  static constexpr version_number added_in = 3;
  bool operator==(const founding_vote&) const = default;
};

/// A node describes itself. The answer is the other node's greeting.
struct greeting {
  std::string cluster_name{};
  cluster_id cluster{}; // 0: it has none yet
  node_row row{};       // without its number
  founding_vote vote{};
  /// `--bootstrap-expect`. 0: the node does not vote.
  std::uint16_t expected = 0;
  std::optional<node_id> wanted{};
  program_format program{};
  /// The nodes that it has reached. So one common seed introduces them all.
  std::vector<std::string> addresses{};

  static constexpr version_number added_in = 3;
};

} // namespace caucus::cluster
