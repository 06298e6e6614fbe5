// Loads and stores a node's identity, and initialises its Raft logs.
#include "apps/caucusd/data_directory/identity.hpp"

#include "auth/token.hpp"
#include "cluster/map_rules.hpp"
#include "cluster/raft/raft_peer.hpp"
#include "model/limits.hpp"
#include "support/codec.hpp"
#include "support/file.hpp"
#include "support/stop_with.hpp"
#include "support/text.hpp"

#include <algorithm>
#include <cerrno>
#include <string_view>
#include <system_error>
#include <vector>

namespace caucus::node {

namespace {

constexpr std::string_view node_key = "node_id";
constexpr std::string_view cluster_key = "cluster_id";
constexpr std::string_view map_key = "cluster_map";
constexpr std::string_view attempt_key = "join_attempt";
constexpr std::string_view disk_report_key = "disk_report";
constexpr std::string_view vote_file = "founding.vote";

/// Encodes the Raft commands that build a new cluster's initial metadata (the
/// cluster map).
std::string encode_initial_commands(const cluster::initial_cluster& initial) {
  const auto& map = initial.map;
  std::vector commands{
    encode_command(raise_version{map.format, 0}),
    encode_command(set_setting{std::string{setting_cluster_id},
                               std::to_string(map.cluster.value())}),
    encode_command(set_setting{std::string{setting_server}, map.settings})};
  for (std::size_t i = 0; i < map.nodes.size(); ++i) {
    const auto& row = map.nodes[i];
    commands.push_back(encode_command(
      admit_node{row.cluster_address, row.client_url, row.node, row.since_ms,
                 initial.directory_ids.at(i), row.zone}));
  }
  return encode_batch(commands, map.format.version);
}

} // namespace

bool was_single(const identity& self) {
  const auto* row
    = self.node ? cluster::find_node(self.map, *self.node) : nullptr;
  return row != nullptr && row->cluster_address == no_cluster_address;
}

expected<void> load_identity(storage::node_store& facts, identity& out) {
  if (const auto kept = facts.get(node_key)) {
    const auto number = parse_number<std::uint16_t>(*kept);
    if (!number || *number >= limits::node_count_max)
      return unexpected{"the stored node id is damaged"};
    out.node = node_id{*number};
  }
  if (const auto kept = facts.get(cluster_key)) {
    const auto number = parse_number<std::uint64_t>(*kept);
    if (!number)
      return unexpected{"the stored cluster id is damaged"};
    out.cluster = cluster_id{*number};
  }
  if (const auto kept = facts.get(map_key)) {
    if (!from_bytes(*kept, out.map))
      return unexpected{"the stored cluster map is damaged"};
  }
  return {};
}

expected<void> save_identity(storage::node_store& facts,
                             const identity& identity) {
  // A new cluster has no replicated metadata yet, so store its version locally.
  // It starts at the highest version that this binary supports, unless a
  // restore has stored another.
  if (identity.map.format.version == 0)
    if (auto status = storage::save_format(
          facts, {storage::load_cluster_version(facts), this_program().shards});
        !status)
      return unexpected{status.error().message};
  if (identity.map.version != 0)
    if (auto saved = save_map(facts, identity.map); !saved)
      return saved;
  const auto cluster = std::to_string(identity.cluster.value());
  if (auto status = facts.put(cluster_key, cluster); !status)
    return unexpected{status.error().message};
  return drop_damage_flag(
    facts.put(node_key, std::to_string(identity.node.value().value())));
}

expected<void> save_map(storage::node_store& facts, const cluster_map& map) {
  if (map.format.version != 0)
    if (auto status = storage::save_format(facts, map.format); !status)
      return unexpected{status.error().message};
  return drop_damage_flag(facts.put(map_key, to_bytes(map)));
}

std::uint64_t join_attempt(storage::node_store& facts) {
  if (const auto kept = facts.get(attempt_key))
    if (const auto number = parse_number<std::uint64_t>(*kept))
      return *number;
  const auto fresh = random_number();
  return facts.put(attempt_key, std::to_string(fresh)) ? fresh : 0;
}

cluster::disk_report load_disk_report(storage::node_store& facts) {
  cluster::disk_report report;
  if (const auto kept = facts.get(disk_report_key);
      kept && !from_bytes(*kept, report))
    stop_with("the data directory's record of synced writes is damaged");
  return report;
}

expected<void> save_disk_report(storage::node_store& facts,
                                const cluster::disk_report& report,
                                bool is_synced) {
  const auto bytes = to_bytes(report);
  return drop_damage_flag(is_synced
                            ? facts.put(disk_report_key, bytes)
                            : facts.put_unsynced(disk_report_key, bytes));
}

expected<void> forget_groups(storage::log_store& log) {
  std::vector<log_write> jobs;
  for (std::uint16_t i = 0; i < limits::raft_group_count; ++i) {
    shard_log found;
    if (auto status = log.load(shard_id{i}, found); !status)
      return unexpected{status.error().message};
    if (found.replica == replica_id{})
      continue;
    if (found.snapshot
        || found.entries.size() > (shard_id{i} == control_shard ? 2U : 1U))
      return unexpected{"shard " + std::to_string(i)
                        + " has a Raft log, but no node id is stored"};
    jobs.push_back({.shard = shard_id{i}, .drop = true});
  }
  if (jobs.empty())
    return {};
  if (auto status = log.write(jobs); !status)
    return unexpected{status.error().message};
  return drop_damage_flag(log.sync());
}

expected<void> begin_raft_groups(storage::log_store& log, node_id node) {
  for (std::uint16_t i = 0; i < limits::raft_group_count; ++i) {
    const shard_id shard{i};
    shard_log found;
    auto status = log.load(shard, found);
    if (status && found.replica == replica_id{}) {
      const auto self = make_replica_id(node, random_number());
      const log_entry first{
        log_index{1}, log_term{1}, entry_kind::change,
        std::make_shared<const std::string>(
          replication::encode_configuration({{self, true}}))};
      status = log.create(shard, self, &first);
    }
    if (!status)
      return unexpected{shard_label(i) + status.error().message};
  }
  return {};
}

expected<void> begin_initial_groups(storage::log_store& log,
                                    const cluster::initial_cluster& initial,
                                    node_id node) {
  std::vector<log_write> jobs;
  for (std::uint16_t group = 0; group < limits::raft_group_count; ++group) {
    auto& job = jobs.emplace_back();
    job.shard = shard_id{group};
    job.state = hard_state{.term = log_term{1}};
    const auto append = [&job](entry_kind kind, std::string payload) {
      job.entries.push_back(
        {log_index{job.entries.size() + 1}, log_term{1}, kind,
         std::make_shared<const std::string>(std::move(payload))});
    };
    std::vector<replication::member> voters;
    for (std::size_t i = 0; i < initial.directory_ids.size(); ++i) {
      const auto number = initial.map.nodes.at(i).node;
      // Replica ids break ties in elections, so their order must vary by Raft
      // group.
      const auto bits
        = stable_hash(std::to_string(initial.directory_ids[i] + group));
      voters.push_back({make_replica_id(number, bits)});
      if (number == node)
        job.create = voters.back().id;
    }
    append(entry_kind::change, replication::encode_configuration(voters));
    if (job.shard == control_shard)
      append(entry_kind::command, encode_initial_commands(initial));
  }
  if (auto status = log.write(jobs); !status)
    return unexpected{status.error().message};
  return drop_damage_flag(log.sync());
}

cluster::bootstrap_vote load_vote(const std::filesystem::path& data,
                                  std::uint64_t directory_id) {
  const auto file = data / vote_file;
  cluster::bootstrap_vote vote;
  if (std::filesystem::exists(file)
      && !from_bytes(read_whole_file(file.string()), vote))
    stop_with(file.string()
              + " cannot be read. If the node has already joined a cluster, "
                "delete this file; otherwise delete the whole data directory");
  return vote.directory_id == directory_id
           ? vote
           : cluster::bootstrap_vote{directory_id};
}

expected<void> save_vote(const std::filesystem::path& data,
                         const cluster::bootstrap_vote& vote) {
  const auto file = data / vote_file;
  if (auth::replace_private_file(file, to_bytes(vote)))
    return {};
  return unexpected{file.string() + ": "
                    + std::generic_category().message(errno)};
}

} // namespace caucus::node
