// Copies what is readable from a node's corrupt database.
#include "apps/caucusd/restore/salvage.hpp"

#include "apps/caucusd/data_directory/identity.hpp"
#include "apps/caucusd/restore/offline_sizing.hpp"
#include "cluster/raft/raft_peer.hpp"
#include "model/limits.hpp"
#include "storage/format/checksum.hpp"
#include "storage/rocks/rocks_handles.hpp"
#include "storage/rocks/stop_on_error.hpp"

#include <algorithm>

namespace caucus::node {

namespace {

/// The Raft group metadata that survived on this node.
struct group {
  replica_id replica{};                       // 0: unknown
  std::vector<replication::member> members{}; // empty: unknown
};

/// Reads a Raft group's latest membership configuration, without which it
/// cannot elect a leader. An intact log starts with a configuration entry or a
/// snapshot.
group group_of(const shard_log& log) {
  std::string_view newest;
  log_index index;
  if (log.snapshot) {
    newest = log.snapshot->configuration;
    index = log.snapshot->configuration_index;
  } else if (log.entries.empty()
             || log.entries.front().kind != entry_kind::change) {
    return {log.replica};
  }
  for (const auto& entry : log.entries)
    if (entry.kind == entry_kind::change && entry.index > index)
      newest = *entry.payload;
  auto members = replication::decode_configuration(newest);
  return {log.replica,
          members ? std::move(*members) : std::vector<replication::member>{}};
}

/// Rebuilds the node identity and Raft metadata of a repaired database.
class finisher {
public:
  finisher(storage::database& db, storage::repair_report& report)
    : db_(db), report_(report) {}

  /// Throws if a node cannot start from the database.
  void run() {
    for (std::uint16_t i = 0; i < limits::raft_group_count; ++i) {
      shard_log log;
      stop_on_error(db_.log().load(shard_id{i}, log), shard_label(i));
      groups_.push_back(group_of(log));
    }
    stop_on_error(find_identity());
    if (!who_.node)
      return;
    for (std::uint16_t i = 0; i < limits::raft_group_count; ++i)
      stop_on_error(repair_shard(shard_id{i}), shard_label(i));
    if (alone())
      stop_on_error(begin_raft_groups(db_.log(), *who_.node));
  }

  /// Whether the surviving data indicates a single-node cluster.
  [[nodiscard]] bool alone() const {
    const auto is_other = [&](const replication::member& one) {
      return node_of(one.id) != who_.node;
    };
    return std::ranges::count_if(who_.map.nodes,
                                 [](const node_row& one) {
                                   return one.state != node_state::removed;
                                 })
             <= 1
           && std::ranges::none_of(groups_, [&](const group& one) {
                return std::ranges::any_of(one.members, is_other);
              });
  }

  [[nodiscard]] bool has_started() const { return who_.node.has_value(); }

private:
  /// Loads the node's identity, or derives it from the Raft groups if it was
  /// lost.
  expected<void> find_identity() {
    if (auto loaded = load_identity(db_.node(), who_); !loaded)
      return loaded;
    if (auto map = db_.state().cluster(); map.version > who_.map.version)
      who_.map = std::move(map);
    if (who_.node && who_.cluster != cluster_id{})
      return {};
    for (const auto& one : groups_)
      if (!who_.node && one.replica != replica_id{})
        who_.node = node_of(one.replica);
    if (who_.cluster == cluster_id{})
      who_.cluster = who_.map.cluster;
    if (!who_.node)
      take_only_member();
    if (who_.node)
      return save_identity(db_.node(), who_);
    return {};
  }

  /// If all Raft groups have the same single member, it must be this node.
  void take_only_member() {
    for (const auto& one : groups_)
      if (!one.members.empty())
        who_.node = node_of(one.members.front().id);
    if (!alone())
      who_.node.reset();
  }

  /// Re-registers a replica whose id was lost. In a single-node cluster, drops
  /// a Raft group whose membership configuration was lost.
  storage::io_status repair_shard(shard_id shard) {
    const auto& [replica, members] = groups_[shard.value()];
    const auto self = std::ranges::find_if(
      members, [&](const auto& one) { return node_of(one.id) == who_.node; });
    if (replica == replica_id{} && self != members.end())
      return db_.log().create(shard, self->id, nullptr);
    if (!members.empty() || !alone())
      return {};
    report_.lose(shard, "all data");
    return db_.log().drop(shard);
  }

  storage::database& db_;
  storage::repair_report& report_;
  identity who_;
  std::vector<group> groups_; // by shard
};

} // namespace

bool passes_store_checks(const std::filesystem::path& data) {
  const auto db
    = storage::database::open(fit_to_memory({.dir = data, .read_only = true}))
        .value_or(nullptr);
  if (!db || !db->verify_tables())
    return false;
  for (std::uint16_t i = 0; i < limits::raft_group_count; ++i) {
    shard_log log;
    if (!db->log().load(shard_id{i}, log))
      return false;
  }
  bool is_intact = true;
  const auto check_row
    = [&is_intact](std::string_view, std::string_view value) {
        return is_intact = storage::unseal(value).has_value();
      };
  return storage::visit_rows(db->handles(), db->handles().data, {}, "\xff",
                             check_row, {.fill_cache = false})
         && is_intact;
}

salvaged_node salvage_node(const std::filesystem::path& data,
                           const std::filesystem::path& fresh,
                           storage::gap_handling gaps) {
  auto report = storage::repair(data, fresh, gaps).value();
  const auto db
    = storage::database::open(fit_to_memory({.dir = fresh})).value();
  finisher work{*db, report};
  work.run();
  return {std::move(report), work.alone(), work.has_started()};
}

} // namespace caucus::node
