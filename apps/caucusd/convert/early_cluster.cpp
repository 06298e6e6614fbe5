// Opens the nodes of a cluster with schema 4 or 6, and selects the best replica
// of each Raft group.
#include "apps/caucusd/convert/early_cluster.hpp"

#include "cluster/newest_log.hpp"
#include "cluster/raft/configuration.hpp"
#include "model/limits.hpp"
#include "model/snowflake.hpp"
#include "support/stop_with.hpp"

#include <algorithm>
#include <string>
#include <string_view>

namespace caucus::node {

namespace {

constexpr std::string_view early_node_fact = "node_id";
constexpr std::string_view early_cluster_fact = "cluster_id";

/// Returns the node-N directories of a backup, or else `from` itself.
std::set<std::filesystem::path>
find_early_nodes(const std::filesystem::path& from) {
  std::set<std::filesystem::path> found;
  if (std::filesystem::is_directory(from)
      && !std::filesystem::exists(from / "db"))
    for (const auto& entry : std::filesystem::directory_iterator{from})
      if (entry.path().filename().string().starts_with("node-"))
        found.insert(entry.path());
  return found.empty() ? std::set{from} : found;
}

struct early_replica {
  cluster::log_tail log;
  std::string configuration; // the latest one
};

early_replica read_early_replica(const storage::early_store& store,
                                 shard_id shard) {
  const auto tables = store.state_of(shard);
  early_replica replica{{tables.applied, tables.term}, tables.configuration};
  store.scan_unapplied(shard, [&](const storage::early_log_entry& entry) {
    replica.log.unapplied.push_back(entry.term);
    if (entry.kind == entry_kind::change)
      replica.configuration = entry.payload;
  });
  return replica;
}

} // namespace

early_cluster::early_cluster(const std::vector<std::filesystem::path>& from) {
  for (const auto& given : from)
    for (const auto& dir : find_early_nodes(given))
      add_node(dir);
  for (std::uint16_t i = 0; i < limits::raft_group_count; ++i)
    choose_source(shard_id{i});
}

void early_cluster::add_node(const std::filesystem::path& dir) {
  if (nodes_.size() >= limits::restore_copies_max)
    stop_with("specify at most " + std::to_string(limits::restore_copies_max)
              + " data directories");
  const auto& added = nodes_.emplace_back(dir);
  if (!added.fact(early_node_fact))
    stop_with(dir.string() + " belongs to a node that never started");
  if (added.fact(early_cluster_fact) != nodes_.front().fact(early_cluster_fact))
    stop_with(dir.string() + " and " + nodes_.front().dir().string()
              + " belong to different clusters");
}

void early_cluster::choose_source(shard_id shard) {
  std::vector<cluster::log_tail> logs;
  std::vector<std::string> configurations;
  std::set<replica_id> present;
  for (const auto& store : nodes_) {
    auto replica = read_early_replica(store, shard);
    logs.push_back(std::move(replica.log));
    configurations.push_back(std::move(replica.configuration));
    present.insert(store.replica(shard));
  }
  const auto newest = cluster::find_newest_log(logs);
  if (!newest)
    stop_with("no directory contains shard " + std::to_string(shard.value())
              + ": give each node of the cluster with its own --from");
  sources_.push_back(*newest);
  const auto members
    = replication::decode_configuration(configurations[*newest]);
  if (!members)
    nodes_[*newest].stop_damaged("a Raft configuration cannot be decoded");
  std::size_t voters = 0;
  std::vector<std::uint16_t> absent;
  for (const auto& member : *members) {
    voters += member.voter ? 1 : 0;
    if (member.voter && !present.contains(member.id))
      absent.push_back(node_of(member.id).value());
  }
  if (2 * absent.size() >= voters)
    missing_nodes_.insert(absent.begin(), absent.end());
}

node_id early_cluster::first_node() const {
  return node_id{static_cast<std::uint16_t>(
    nodes_.front().fact(early_node_fact).value_or(0))};
}

unix_ms early_cluster::high_water_mark_ms() const {
  std::uint64_t newest = 0;
  for (const auto& store : nodes_)
    newest = std::max(newest,
                      store.fact(fact_sequencer_high_water_mark).value_or(0));
  return static_cast<unix_ms>(newest);
}

} // namespace caucus::node
