// `caucusd --repair`: repairs a corrupt database.
#include "apps/caucusd/restore/repair.hpp"

#include "apps/caucusd/data_directory/identity.hpp"
#include "apps/caucusd/restore/restore.hpp"
#include "apps/caucusd/restore/salvage.hpp"
#include "storage/files/directory_store.hpp"
#include "storage/files/marker.hpp"
#include "storage/repair/repair.hpp"
#include "storage/rocks/corruption_record.hpp"
#include "storage/rocks/database.hpp"
#include "storage/rocks/directory_lock.hpp"
#include "storage/rocks/stop_on_error.hpp"
#include "storage/search/node_index.hpp"
#include "support/expected.hpp"
#include "support/stop_with.hpp"

#include <cerrno>
#include <cstdio>
#include <fcntl.h>
#include <iostream>
#include <optional>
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

/// Treats a repaired database like a restored backup, since it may have lost
/// recent writes: clients must resync, and nobody may register the username of
/// an account that was lost. This applies even if no loss was detected, because
/// one bad sector can erase every trace of a shard's last writes.
void begin_new_cluster(const fs::path& data, const fs::path& fresh) {
  const auto recovered = fresh / "recovered";
  recover({.survivors = {fresh},
           .to = recovered,
           .gives_up_shards = true,
           .gives_up_signing_key = true, // it stays in `data`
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

std::string make_recover_command(const fs::path& data) {
  const auto directory = (fs::absolute(data) / "").parent_path().string();
  return "caucus admin recover --survivor " + directory + " --data " + directory
         + ".recovered";
}

/// Throws if the repair would give up data that may exist elsewhere.
void refuse_loss(const repair_request& request, const salvaged_node& found) {
  if (request.accepts_loss || (found.is_alone && found.report.gone.empty()))
    return;
  list("This node alone would lose:", found.report.gone);
  const auto recover_command = make_recover_command(request.data);
  if (found.is_alone)
    stop_with("nothing was changed, because a backup may have what is listed "
              "above. To combine it with this database, run:\n  "
              + recover_command + " --from "
              + (request.backups.empty() ? "BACKUPS" : request.backups)
              + "\nThen put that new directory in the place of this one. If "
                "there is no backup, repeat --repair with --accept-loss");
  stop_with(
    "nothing was changed, because other nodes may have what this one has lost. "
    "Keep this data directory. If `caucus admin status` on another node "
    "advises replacing this node, do that. Otherwise stop all nodes, and "
    "run:\n  "
    + recover_command
    + "\nwith one more --survivor for each other node's data directory, even a "
      "damaged one, and with --from if you have backups "
      "(docs/guides/recover.md). To repair only this node's data, repeat "
      "--repair with --accept-loss");
}

/// Builds the repaired database in `fresh`. Returns nullopt if the original is
/// intact.
std::optional<salvaged_node> build_fresh_store(const repair_request& request,
                                               const fs::path& fresh,
                                               bool has_passed) {
  salvaged_node found;
  try {
    found = salvage_node(request.data, fresh, storage::gap_handling::close);
  } catch (const std::exception& why) {
    stop_with("cannot repair " + request.data.string() + ": " + why.what()
              + ". Keep this data directory. Recover from the other nodes "
                "(caucus admin recover), or restore a backup (caucus admin "
                "restore)");
  }
  if (has_passed && found.report.gone.empty() && found.report.recovered.empty())
    return std::nullopt;
  refuse_loss(request, found);
  if (found.is_alone && found.has_started)
    begin_new_cluster(request.data, fresh);
  return found;
}

void print_repair_report(const storage::repair_report& report) {
  list("Damaged, but recovered from redundant data:", report.recovered);
  list("Lost:", report.gone);
  std::cout << (report.gone.empty() ? "No loss was found"
                                    : "No other loss was found")
            << ", but the loss of recent changes cannot always be detected. "
               "Check the settings, the API keys and the disabled users.\n";
}

void install_fresh_store(const fs::path& data, const fs::path& fresh,
                         const salvaged_node& found) {
  print_repair_report(found.report);
  if (!found.is_alone) {
    std::cout << "The repaired copy must never rejoin its cluster. To create a "
                 "new cluster from it, run: caucus admin restore --from "
              << fresh.string() << " --signing-key-file "
              << token_key_file(data).string() << " --data NEWDIR\n";
    return;
  }
  // Delete the search index, because it may refer to messages that were lost.
  fs::remove_all(data / search::directory_name);
  const auto kept = replace_store(data, fresh);
  std::cout
    << "Repaired. Start the node as usual. The damaged database is now in "
    << kept.string() << ": remove it when you no longer need it.\n";
}

void repair(const repair_request& request) {
  const auto& data = request.data;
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
  std::optional<salvaged_node> found;
  try {
    found = build_fresh_store(request, fresh, has_passed);
  } catch (const std::exception&) {
    fs::remove_all(fresh, error);
    throw;
  }
  if (found)
    return install_fresh_store(data, fresh, *found);
  fs::remove_all(fresh);
  std::cout << "The database is intact. "
            << (fs::remove(data / "db" / storage::corruption_record::file_name)
                  ? "The read error has passed, and its alarm is cleared. "
                    "Start the node as usual, and check the disk.\n"
                  : "Nothing was changed.\n");
}

} // namespace

int repair_directory(const repair_request& request) {
  try {
    repair(request);
    return 0;
  } catch (const std::exception& why) {
    std::cerr << "caucusd: " << why.what() << '\n';
    constexpr int cannot_repair = 2;
    return cannot_repair;
  }
}

} // namespace caucus::node
