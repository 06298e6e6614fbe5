// `caucusd --repair`: repairs a corrupt database.
#include "apps/caucusd/restore/repair.hpp"

#include "apps/caucusd/data_directory/identity.hpp"
#include "apps/caucusd/restore/restore.hpp"
#include "cluster/raft/raft_peer.hpp"
#include "model/limits.hpp"
#include "storage/files/directory_store.hpp"
#include "storage/files/marker.hpp"
#include "storage/repair/repair.hpp"
#include "storage/rocks/database.hpp"
#include "storage/rocks/directory_lock.hpp"
#include "storage/rocks/stop_on_error.hpp"
#include "storage/search/node_index.hpp"
#include "support/expected.hpp"
#include "support/stop_with.hpp"

#include <algorithm>
#include <cerrno>
#include <cstdio>
#include <fcntl.h>
#include <iostream>
#include <string>
#include <string_view>
#include <system_error>
#include <utility>
#include <vector>

namespace caucus::node {

namespace {

namespace fs = std::filesystem;

void list(const char* title, const std::vector<std::string>& lines) {
  if (lines.empty())
    return;
  std::cout << title << '\n';
  for (const auto& line : lines)
    std::cout << "  " << line << '\n';
}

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
  finisher(storage::database& db, std::vector<std::string>& gone)
    : db_(db), gone_(gone) {}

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
    gone_.push_back(shard_label(shard.value()) + "all data");
    return db_.log().drop(shard);
  }

  storage::database& db_;
  std::vector<std::string>& gone_;
  identity who_;
  std::vector<group> groups_; // by shard
};

/// Treats a repaired database like a restored backup, since it may have lost
/// recent writes: clients must resync, and nobody may register the username of
/// an account that was lost. This applies even if no loss was detected, because
/// one bad sector can erase every trace of a shard's last writes.
void begin_new_cluster(const fs::path& data, const fs::path& fresh) {
  const auto recovered = fresh / "recovered";
  recover({.survivors = {fresh},
           .to = recovered,
           .gives_up_shards = true,
           .is_store_only = true,
           .progress = [](const std::string&) {}});
  fs::remove_all(fresh / "db");
  fs::rename(recovered / "db", fresh / "db");
  // The marker file that records which cluster owns the uploads has the old
  // cluster id. Delete it, so that the node writes a new one.
  if (fs::remove(data / files::local_directory / files::marker_name))
    files::sync_path(data / files::local_directory);
  std::cout << "The node will start a new cluster, as after a recovery. If "
               "uploads are in a bucket or a shared directory, run `caucus "
               "admin files move --take-over`.\n";
}

/// Whether the database has all synced writes, valid checksums and complete
/// Raft logs. Read-only.
bool passes_store_checks(const fs::path& data) {
  const auto db = storage::database::open({.dir = data, .read_only = true})
                    .value_or(nullptr);
  if (!db || !db->verify_tables())
    return false;
  for (std::uint16_t i = 0; i < limits::raft_group_count; ++i) {
    shard_log log;
    if (!db->log().load(shard_id{i}, log))
      return false;
  }
  return true;
}

/// Makes the repaired database in `fresh` startable, and prints what was lost.
/// Returns true for a single-node cluster.
bool finish_fresh_store(const fs::path& data, const fs::path& fresh,
                        expected<storage::repair_report> report) {
  bool alone = true;
  try {
    if (!report)
      stop_with(report.error());
    auto db = storage::database::open({.dir = fresh}).value();
    finisher work{*db, report->gone};
    work.run();
    alone = work.alone();
    db.reset();
    if (alone && work.has_started())
      begin_new_cluster(data, fresh);
  } catch (const std::exception& why) {
    std::error_code ignored;
    fs::remove_all(fresh, ignored);
    stop_with("cannot repair " + data.string() + ": " + why.what()
              + ". Restore a backup (caucus admin restore)");
  }
  list("Damaged, but recovered from redundant data:", report->recovered);
  list("Lost:", report->gone);
  std::cout << (report->gone.empty() ? "No loss was found"
                                     : "No other loss was found")
            << ", but the loss of recent changes cannot always be detected. "
               "Check the settings, the API keys and the disabled users.\n";
  return alone;
}

/// Swaps in the repaired database, and returns the corrupt database's new path.
fs::path replace_store(const fs::path& data, const fs::path& fresh) {
  const auto store = data / "db";
  // Swap atomically: without `db`, the next startup would create an empty
  // database.
  if (::renameat2(AT_FDCWD, (fresh / "db").c_str(), AT_FDCWD, store.c_str(),
                  RENAME_EXCHANGE)
      != 0)
    stop_with("the repaired database is in " + (fresh / "db").string()
              + " but could not replace " + store.string() + " ("
              + std::generic_category().message(errno)
              + "): swap the two directories manually");
  int number = 1;
  while (fs::exists(data / ("db.damaged-" + std::to_string(number))))
    ++number;
  const auto kept = data / ("db.damaged-" + std::to_string(number));
  std::error_code error;
  fs::rename(fresh / "db", kept, error);
  if (error)
    return fresh / "db";
  fs::remove_all(fresh, error);
  return kept;
}

void lock_for_repair(storage::directory_lock& lock, const fs::path& data) {
  const auto locked = lock.take(data);
  if (locked)
    return;
  const auto& [is_held, detail] = locked.error();
  if (is_held)
    stop_with("process " + detail + " is using " + data.string()
              + ": stop it first");
  stop_with(data.string() + " cannot be written: " + detail);
}

void repair(const fs::path& data) {
  std::error_code error;
  if (!fs::is_directory(data / "db", error))
    stop_with(data.string() + " has no database to repair");
  // Check the version first, because database rows from a newer release would
  // look corrupt.
  stop_on_error(storage::check_data_version(data), data.string() + ": ");
  std::cout << "Reading " << (data / "db").string()
            << " without changing it ...\n";
  const bool has_passed = passes_store_checks(data); // takes the lock itself
  storage::directory_lock lock; // held until the end, so that no node can start
  lock_for_repair(lock, data);
  const auto fresh = data / "repaired";
  if (fs::exists(fresh, error))
    stop_with(fresh.string()
              + " is left over from an earlier repair: remove it first");
  const auto report = storage::repair(data, fresh);
  if (has_passed && report && report->gone.empty()
      && report->recovered.empty()) {
    fs::remove_all(fresh);
    std::cout << "The database is intact. Nothing was changed.\n";
    return;
  }
  if (finish_fresh_store(data, fresh, report)) {
    // Delete the search index, because it may refer to messages that were lost.
    fs::remove_all(data / search::directory_name);
    const auto kept = replace_store(data, fresh);
    std::cout
      << "Repaired. Start the node as usual. The damaged database is now in "
      << kept.string() << ": remove it when you no longer need it.\n";
    return;
  }
  std::cout << "This node belongs to a cluster with other nodes, and must not "
               "rejoin with an incomplete database. Move "
            << data.string()
            << " aside and start the node again: it replicates all data from "
               "the other nodes. Only if all other nodes are lost, run: caucus "
               "admin restore --from "
            << fresh.string() << " --data NEWDIR\n";
}

} // namespace

int repair_directory(const fs::path& data) {
  try {
    repair(data);
    return 0;
  } catch (const std::exception& why) {
    std::cerr << "caucusd: " << why.what() << '\n';
    constexpr int cannot_repair = 2;
    return cannot_repair;
  }
}

} // namespace caucus::node
