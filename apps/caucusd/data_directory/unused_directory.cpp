// Moves an unused single-node database aside, so that the node can join a
// cluster.
#include "apps/caucusd/data_directory/unused_directory.hpp"

#include "apps/caucusd/config/config_checks.hpp"
#include "apps/caucusd/data_directory/identity.hpp"
#include "model/integrations/webhook.hpp"
#include "model/limits.hpp"
#include "model/log/command.hpp"
#include "model/settings/setting_row.hpp"
#include "storage/files/directory_store.hpp"
#include "storage/format/ownership.hpp"
#include "storage/rocks/directory_lock.hpp"
#include "storage/search/node_index.hpp"
#include "support/stop_with.hpp"
#include "support/type_list.hpp"

#include <spdlog/spdlog.h>

#include <algorithm>
#include <filesystem>
#include <string>
#include <string_view>

namespace caucus::node {

namespace {

bool has_remote_store(const store_layout& stores) {
  return !std::ranges::all_of(stores, &store_row::is_local);
}

bool is_setting_used(const set_setting& setting) {
  const auto& name = setting.name;
  // The node itself writes the initial server settings, so only a later change
  // shows operator activity.
  if (name == setting_server)
    return !setting.before.value_or("").empty();
  return name.starts_with(setting_key_prefix) || name == setting_setup
         || name == setting_webhooks
         || (name == setting_files
             && has_remote_store(decode_layout(setting.value)));
}

/// Whether a batch of Raft commands shows user or operator activity.
/// Housekeeping commands do not count, but undecodable batches do.
bool is_batch_used(std::string_view payload) {
  using own_commands = joined_lists<
    commands_of_control, commands_of_jobs, commands_of_retention,
    type_list<start_directory, expire_files, trim_feed, stop_feed>>;
  const auto is_used = []<class Command>(const Command& one) {
    if constexpr (std::is_same_v<Command, set_setting>)
      return is_setting_used(one);
    else
      return !is_alternative<Command, own_commands>;
  };
  const auto commands = decode_batch(payload);
  return !commands || std::ranges::any_of(*commands, [&](const command& one) {
    return visit(is_used, one);
  });
}

/// Whether a Raft log shows user or operator activity. Checks unapplied
/// entries, because an acknowledged write may exist only there after a shutdown
/// or power loss. For the Raft group with the cluster metadata, checks all
/// entries, because only they show whether settings were changed.
bool is_log_used(storage::database& db, shard_id shard) {
  shard_log log; // loaded without command payloads
  if (!db.log().load(shard, log))
    return true;
  const log_index first{shard == control_shard ? 1 : log.applied.value() + 1};
  std::vector<log_entry> entries;
  if (!db.log().read(shard, first, log_index{~0ULL}, SIZE_MAX, entries))
    return true;
  const bool is_cut = entries.empty() && first <= log.applied;
  return is_cut || std::ranges::any_of(entries, [](const log_entry& entry) {
           return entry.kind == entry_kind::command
                  && is_batch_used(*entry.payload);
         });
}

bool is_map_used(const cluster_map& map) {
  return map.nodes.size() > 1 || !map.keys.empty() || !map.setup.empty()
         || has_remote_store(map.files);
}

bool may_set_aside(storage::database& db, const cluster_config& cluster) {
  identity self;
  if (!cluster.listen || !validate_new_node(cluster)
      || !load_identity(db.node(), self) || !self.node
      || (!was_single(self) && cluster.bootstrap_expect <= 1))
    return false;
  if (is_map_used(self.map) || is_map_used(db.state().cluster())
      || db.state().setting(setting_webhooks))
    return false;
  for (std::uint16_t i = 0; i < limits::raft_group_count; ++i)
    if (is_shard_used(db, shard_id{i}))
      return false;
  return true;
}

/// Moves an unused database and its files into a subdirectory. The data
/// directory itself stays, because it may be a mount point or contain the
/// operator's files. The database moves last, so that the next startup
/// completes an interrupted move.
void set_store_aside(const std::filesystem::path& data) {
  storage::directory_lock lock;
  if (const auto locked = lock.take(data); !locked)
    stop_with("cannot be locked: " + locked.error().detail);
  auto aside = data / "unused-1";
  for (int next = 2; !std::filesystem::create_directory(aside); ++next)
    aside = data / ("unused-" + std::to_string(next));
  const std::string_view names[]{search::directory_name, files::local_directory,
                                 "token.key.check", "token.key", "db"};
  for (const auto name : names)
    if (std::filesystem::exists(data / name))
      std::filesystem::rename(data / name, aside / name);
  spdlog::info("msg=folder_set_aside to={} reason=\"moved the unused database "
               "aside to join a cluster; it has no users, conversations, API "
               "keys or changed settings\"",
               aside.string());
}

} // namespace

bool is_shard_used(storage::database& db, shard_id shard) {
  constexpr storage::data_table tables[]{
#define CAUCUS_TABLE(number, name, ...) storage::data_table::name,
#include "storage/format/table_list.hpp"
  };
  for (const auto table : tables)
    if (!storage::owners_of(table).of_shard
        && !db.state().positions(shard, {table}, {}, 1).empty())
      return true;
  return is_log_used(db, shard);
}

expected<std::unique_ptr<storage::database>>
open_data_directory(const storage::database_options& options,
                    const cluster_config& cluster) {
  auto opened = storage::database::open(options);
  if (!opened || !may_set_aside(*opened.value(), cluster))
    return opened;
  opened->reset();
  try {
    set_store_aside(options.dir);
  } catch (const std::exception& why) {
    return unexpected{"data directory " + options.dir.string() + ": "
                      + why.what()};
  }
  return storage::database::open(options);
}

} // namespace caucus::node
