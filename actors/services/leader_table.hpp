// Records which node leads and serves each shard.
#pragma once

#include "actors/messages/cluster_messages.hpp"
#include "model/limits.hpp"

#include <algorithm>
#include <array>
#include <atomic>

namespace caucus {

/// Built from the nodes' leadership announcements. If two nodes claim a shard,
/// the higher term wins, because only that node can commit. An unreachable node
/// serves no shards. Any thread may call `server`; only the router may call the
/// other functions.
class leader_table {
public:
  /// Records a leadership announcement. Returns true if the node starts or
  /// resumes serving the shard. The caller must then report the connections of
  /// the shard's users to that node.
  bool learn(const leader_change& change) {
    auto& row = rows_.at(change.shard.value());
    if (!change.serving) {
      if (row.term <= change.term)
        forget(change.shard, change.node);
      return false;
    }
    if (change.term < row.term
        || (change.term == row.term && row.server != no_server))
      return false;
    row.term = change.term;
    row.server = change.node.value();
    return true;
  }

  /// Records that `node` no longer serves any shard, regardless of Raft term.
  void forget(node_id node) {
    for (std::uint16_t i = 0; i < limits::raft_group_count; ++i)
      forget(shard_id{i}, node);
  }
  void forget(shard_id shard, node_id node) {
    if (auto& row = rows_.at(shard.value()); row.server == node.value())
      row.server = no_server;
  }

  /// The node that serves the shard. Empty if none is known.
  [[nodiscard]] std::optional<node_id> server(shard_id shard) const {
    const int node = rows_.at(shard.value()).server;
    if (node == no_server)
      return std::nullopt;
    return node_id{static_cast<std::uint16_t>(node)};
  }

  /// The term of the last known leader.
  [[nodiscard]] log_term term(shard_id shard) const {
    return rows_.at(shard.value()).term;
  }

  /// The shards that `node` serves.
  [[nodiscard]] std::vector<leader_change> led_by(node_id node) const {
    std::vector<leader_change> out;
    for (std::uint16_t i = 0; i < limits::raft_group_count; ++i)
      if (rows_[i].server == node.value())
        out.push_back({shard_id{i}, rows_[i].term, node, true});
    return out;
  }

  /// Counts the shards with a known serving leader, excluding the metadata Raft
  /// group.
  [[nodiscard]] std::uint32_t served() const {
    return static_cast<std::uint32_t>(
      std::count_if(rows_.begin(), rows_.begin() + limits::shard_count,
                    [](const row& one) { return one.server != no_server; }));
  }

private:
  static constexpr int no_server = -1;

  struct row {
    log_term term{};
    std::atomic<int> server{no_server}; // a node id
  };

  std::array<row, limits::raft_group_count> rows_{};
};

} // namespace caucus
