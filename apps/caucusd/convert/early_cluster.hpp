// Opens the nodes of a cluster with schema 4 or 6, and selects the best replica
// of each Raft group.
#pragma once

#include "storage/convert/early_store.hpp"

#include <cstddef>
#include <deque>
#include <filesystem>
#include <set>
#include <vector>

namespace caucus::node {

class early_cluster {
public:
  /// Throws std::runtime_error if a directory cannot be opened, the directories
  /// belong to different clusters, or none has a replica of some Raft group.
  explicit early_cluster(const std::vector<std::filesystem::path>& from);

  [[nodiscard]] const std::deque<storage::early_store>& nodes() const {
    return nodes_;
  }
  /// The node whose log would win an election, and so has every commit that the
  /// given nodes know.
  [[nodiscard]] const storage::early_store& source_of(shard_id shard) const {
    return nodes_.at(sources_.at(shard.value()));
  }
  /// The absent voters of Raft groups that lack a quorum without them. They may
  /// have the only copies of acknowledged changes.
  [[nodiscard]] const std::set<std::uint16_t>& missing_nodes() const {
    return missing_nodes_;
  }
  [[nodiscard]] node_id first_node() const;
  /// An upper bound of the timestamps in all message ids.
  [[nodiscard]] unix_ms high_water_mark_ms() const;

private:
  void add_node(const std::filesystem::path& dir);
  void choose_source(shard_id shard);

  std::deque<storage::early_store> nodes_;
  std::vector<std::size_t> sources_; // by Raft group
  std::set<std::uint16_t> missing_nodes_;
};

} // namespace caucus::node
