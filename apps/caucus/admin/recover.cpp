// `caucus admin recover`: builds a new cluster from the surviving nodes' data
// after quorum loss.
#include "apps/caucus/admin/recover.hpp"

#include "apps/caucus/admin/backups.hpp"
#include "apps/caucus/admin/dialogue.hpp"
#include "apps/caucusd/restore/restore.hpp"

#include <filesystem>
#include <iostream>
#include <string>

namespace caucus::cli {

namespace {

int recover_cluster(const admin_options& options) {
  const auto directory
    = (std::filesystem::absolute(options.data) / "").parent_path();
  if (std::filesystem::exists(directory)) // fail before a long download
    throw wrong_options{options.data
                        + " already exists: stop its node, rename the "
                          "directory, and pass it with --survivor"};
  const fetched_backup backup{
    options, directory.parent_path(),
    node::cluster_of_survivor(options.survivors.front())};
  const auto confirm = [&options](const std::string& report) {
    std::cout << report
              << "The result is a new cluster. The old nodes can never join it "
                 "with their data."
              << std::endl;
    if (!options.is_confirmed)
      confirm_on_terminal();
  };
  node::recover(
    {.survivors = {options.survivors.begin(), options.survivors.end()},
     .backups = backup.directories,
     .erasures = backup.erasures,
     .to = directory,
     .gives_up_shards = options.gives_up_shards,
     .has_lost_file_store = options.has_lost_file_store,
     .progress = print_progress,
     .confirm = confirm});
  std::cout << options.data
            << " is ready. Start this node first, and then the others with "
               "empty data directories\n";
  return 0;
}

} // namespace

void add_recover(CLI::App& admin, admin_options& into) {
  auto& command = *admin.add_subcommand(
    "recover",
    "Recover from quorum loss: build a new cluster from the surviving nodes' "
    "data. Reports possible data loss, then asks for confirmation");
  command.callback([&into] { into.command = recover_cluster; });
  command
    .add_option("--survivor", into.survivors,
                "Data directory of a stopped node, or a copy of it")
    ->type_name("DIR")
    ->required();
  command.add_option("--data", into.data, "Data directory to create")
    ->type_name("DIR")
    ->required();
  auto* from = add_backup_options(command, into);
  command
    .add_flag("--files-from-backup", into.has_lost_file_store,
              "Restore uploaded files from the backup, if their bucket or "
              "shared directory is also lost")
    ->needs(from);
  command.add_flag("--give-up-shards", into.gives_up_shards,
                   "Skip shards that have no replica or backup, and lose their "
                   "accounts and conversations. Also accept a damaged backup");
  command.add_flag("-y,--yes", into.is_confirmed,
                   "Skip the confirmation prompt");
}

} // namespace caucus::cli
