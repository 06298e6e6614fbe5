// Lists and downloads the backups in a directory or bucket.
#include "apps/caucus/admin/backups.hpp"

#include "apps/caucus/admin/dialogue.hpp"
#include "apps/caucus/admin/erasures.hpp"
#include "apps/caucus/admin/local_node.hpp"
#include "apps/caucus/commands.hpp"
#include "apps/caucusd/clock.hpp"
#include "apps/caucusd/restore/unpack_backup.hpp"
#include "auth/key_ring.hpp"
#include "storage/backup/pruning.hpp"
#include "storage/files/store_url.hpp"
#include "support/memory_guard.hpp"
#include "support/stop_with.hpp"

#include <algorithm>
#include <iostream>

namespace caucus::cli {

namespace {

files::object_store_ptr open_backup_store(const std::string& from) {
  static const std::atomic<bool> never_stops{false};
  const auto url = files::complete_url(from);
  if (!url)
    throw wrong_options{from + " is " + files::url_advice};
  return files::open_store(*url, never_stops, find_local_proxy());
}

struct backup_listing {
  std::string lines;
  bool is_whole = true; // all backups were readable
};

/// Lists the newest `count` backups of each cluster. The sizes help to spot a
/// cluster that started from an empty disk.
backup_listing describe_backups(const files::object_store_ptr& store,
                                const backups::cipher& key, std::size_t count) {
  backup_listing listing;
  auto& out = listing.lines;
  for (const auto cluster : backups::repository::find_clusters(store)) {
    out += "\ncluster " + backups::cluster_text(cluster);
    backups::repository from{store, cluster, key};
    try {
      auto kept = from.load_newest(from.list_manifests()).value().kept;
      kept.resize(std::min(kept.size(), count));
      for (const auto& listed : kept) {
        const auto& name = listed.name;
        const auto backup
          = from.load<backups::manifest>(backups::manifests_directory + name);
        out
          += "\n  " + name + "  " + std::to_string(backup.bytes)
             + " bytes excluding uploaded files"
             + (backup.is_complete() ? "" : ", incomplete")
             + (listed.precedes_rollback ? ", the last before a rollback" : "");
      }
      // `load_newest` skips a damaged manifest.
      (void)from.load<backups::manifest>(backups::manifests_directory
                                         + from.find_newest_name());
    } catch (const std::runtime_error& why) { // perhaps another encryption key
      out.append("\n  ").append(why.what());
      listing.is_whole = false;
    }
  }
  return listing;
}

/// Selects one cluster's backups at `url`. Returns nullopt if there are none.
std::optional<backups::repository> choose_cluster(const std::string& url,
                                                  const admin_options& options,
                                                  cluster_id wanted) {
  const auto store = open_backup_store(url);
  auto clusters = backups::repository::find_clusters(store);
  if (clusters.empty())
    return std::nullopt;
  std::erase_if(clusters, [&](cluster_id id) {
    return options.cluster.empty()
             ? wanted != cluster_id{} && id != wanted
             : backups::cluster_text(id) != options.cluster;
  });
  const auto key = backups::cipher::from_file(options.backup_key_file);
  if (clusters.size() != 1)
    throw std::runtime_error{
      "choose a cluster with --cluster. A node that starts with an empty disk "
      "creates a new cluster, so the newest backup may be empty:"
      + describe_backups(store, key, 1).lines};
  return backups::repository{store, clusters.front(), key};
}

/// If the manifest is damaged, there is no automatic fallback: the operator
/// must name another backup, such as `intact`.
backups::manifest load_chosen(backups::repository& from,
                              const std::string& name,
                              const std::string& intact) {
  try {
    return from.load<backups::manifest>(backups::manifests_directory + name);
  } catch (const backups::damage& found) {
    throw std::runtime_error{
      std::string{found.what()}
      + ". If the cluster is running, run `caucus admin backup`. Otherwise use "
        "the newest readable backup, with --backup "
      + intact};
  }
}

/// Returns the backup `name`, or else the newest.
backups::manifest choose_backup(backups::repository& from,
                                const std::string& name) {
  const auto newest = from.load_newest(from.list_manifests()).value();
  if (!name.empty()
      && std::ranges::count(newest.kept, name, &backups::kept_backup::name)
           == 0)
    throw std::runtime_error{"there is no backup " + name
                             + ": see `caucus admin backup list`"};
  auto backup = load_chosen(from, name.empty() ? from.find_newest_name() : name,
                            newest.name());
  // Restoring an older backup must not bring back a revoked signing key.
  if (auth::key_ring keys{backup.token_key}; keys.merge(newest.token_key))
    backup.token_key = keys.encode();
  std::cerr << "  fetching backup " << backup.name() << " of cluster "
            << backups::cluster_text(from.cluster()) << std::endl;
  if (!backup.behind.empty() || backup.missing_files > 0)
    std::cerr << "  the backup is incomplete. Shards that may be out of date: "
              << backup.behind.size()
              << ", missing files: " << backup.missing_files << std::endl;
  return backup;
}

std::optional<backups::backup_pin> try_pin(backups::repository& from,
                                           const std::string& backup) {
  try {
    return std::make_optional<backups::backup_pin>(from, backup,
                                                   node::now_ms());
  } catch (const std::runtime_error&) {
    print_progress("the backup location is not writable, so a running cluster "
                   "could prune this backup during the download");
    return std::nullopt;
  }
}

/// Loads the stored list of deleted accounts. A damaged list is an error unless
/// `--erasures` provides a replacement, or the operator accepts losses in the
/// newest backup, whose data contains the same deletions.
backups::erasure_list fetch_erasures(backups::repository& from,
                                     const admin_options& options) {
  try {
    return from.load_erasures();
  } catch (const backups::damage& found) {
    if (options.erasures.empty()
        && !(options.gives_up_shards && options.backup.empty()))
      throw std::runtime_error{
        std::string{found.what()}
        + ". If the cluster is running, run `caucus admin backup`. Otherwise "
          "pass the list of deleted accounts with --erasures, or restore the "
          "newest backup with --give-up-shards"};
    print_progress(found.what());
    if (options.erasures.empty())
      print_progress("the list of deleted accounts is lost: only the account "
                     "deletions in the restored data apply");
    return {};
  }
}

/// Unpacks `backup` into `to`, and reports and records all damage. Returns
/// whether data was lost.
bool unpack_and_report(backups::repository& from,
                       const backups::manifest& backup,
                       const std::filesystem::path& to) {
  bool has_loss = false;
  bool has_damage = false;
  std::optional<std::string> write_error;
  const auto on_object = [&](const backups::damage& found) {
    has_damage = true;
    print_progress(found.what());
    try {
      if (!write_error)
        from.record_damage(found);
    } catch (const std::runtime_error& why) {
      write_error = why.what();
    }
  };
  const auto on_loss = [&has_loss](const std::string& line) {
    has_loss = true;
    print_progress("restored from this backup, " + line);
  };
  node::unpack_backup(from, backup, to, {on_object, on_loss});
  if (write_error)
    print_progress("the damage could NOT be recorded (" + *write_error
                   + "), so new backups may still depend on the damaged "
                     "objects. Run `backup verify` with write access, or set "
                     "--backup-to to a new location");
  else if (has_loss && has_damage)
    print_progress("the damage is recorded in this location, so the next "
                   "backup to it will be intact. If the cluster is running, "
                   "run `caucus admin backup`");
  return has_loss;
}

} // namespace

CLI::Option* add_backup_options(CLI::App& command, admin_options& into) {
  auto* from
    = command
        .add_option(
          "--from", into.from,
          "Backup directory or bucket, as for caucusd "
          "--backup-to. Also accepts "
          "a copy of a node's data, such as one from caucusd --repair; "
          "repeat --from for each copy")
        ->type_name("LOCATION");
  command
    .add_option("--cluster", into.cluster,
                "Cluster id, if --from has backups of several clusters")
    ->type_name("ID");
  command
    .add_option("--backup", into.backup, "Backup name (default: the newest)")
    ->type_name("NAME");
  command.add_option("--backup-key-file", into.backup_key_file,
                     "File with the backup encryption key");
  command
    .add_option("--erasures", into.erasures,
                "Output of `caucus admin erasures`, applied in addition "
                "to the list stored with the backups")
    ->type_name("FILE");
  return from;
}

int list_backups(const admin_options& options) {
  const auto [lines, is_whole] = describe_backups(
    open_backup_store(options.store),
    backups::cipher::from_file(options.backup_key_file), SIZE_MAX);
  if (lines.empty())
    throw std::runtime_error{options.store + " has no backup"};
  std::cout << lines.substr(1) << '\n';
  return is_whole ? 0 : 1;
}

fetched_backup::fetched_backup(const admin_options& options,
                               const std::filesystem::path& scratch,
                               cluster_id wanted) {
  if (!options.erasures.empty())
    erasures = read_erasures(options.erasures);
  for (const auto& url : options.from) {
    auto from = choose_cluster(url, options, wanted);
    if (!from) {
      // `url` has no cluster-wide backups, so treat it as a plain database
      // copy. Fail instead if an encryption key was given, because the operator
      // then expects an authenticated backup.
      if (files::is_bucket(url) || !options.backup_key_file.empty())
        throw std::runtime_error{url + " has no backup"};
      directories.emplace_back(url);
      continue;
    }
    if (options.from.size() > 1)
      throw wrong_options{
        url + " contains cluster-wide backups: pass only one --from"};
    const auto backup = choose_backup(*from, options.backup);
    // Check the version first, because even the pin is a write to the backup.
    stop_on_error(check_compatibility(this_program(), backup.format),
                  "backup " + backup.name() + ": this binary ");
    const auto pin = try_pin(*from, backup.name());
    for (auto& erasure : fetch_erasures(*from, options))
      push_checked(erasures, std::move(erasure));
    // The replay copies this list. Fail before a long download.
    require_memory(erasures.size() * sizeof(remove_user));
    lost_files = backup.missing_files;
    directories
      = {directory_.emplace(scratch / "caucus-fetched").path() / "backup"};
    has_loss = unpack_and_report(*from, backup, directories.front());
    if (has_loss && !options.gives_up_shards)
      throw std::runtime_error{
        "the backup is damaged or incomplete. Try another --backup, or restore "
        "with "
        "--give-up-shards to accept the losses that are listed above"};
  }
}

} // namespace caucus::cli
