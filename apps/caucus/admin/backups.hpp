// Lists and downloads the backups in a directory or bucket. Needs no node.
#pragma once

#include "apps/caucus/admin/admin.hpp"
#include "apps/caucus/admin/temporary_directory.hpp"
#include "model/log/removal_commands.hpp"

#include <filesystem>
#include <optional>

namespace CLI {
class App;
class Option;
} // namespace CLI

namespace caucus::cli {

/// Adds the options that choose a backup. Returns `--from`.
CLI::Option* add_backup_options(CLI::App& command, admin_options& into);

/// `caucus admin backup list`. Returns 1 if any backup is unreadable.
[[nodiscard]] int list_backups(const admin_options& options);

/// Local copies of the backup in `--from`. The destructor deletes downloads.
class fetched_backup {
public:
  /// Downloads to a new directory in `scratch`, and prints the chosen backup to
  /// stderr. If there are backups of several clusters, `--cluster` or `wanted`
  /// must select one. Throws std::runtime_error, also if damage loses data and
  /// `--give-up-shards` is not set.
  fetched_backup(const admin_options& options,
                 const std::filesystem::path& scratch, cluster_id wanted = {});

  std::vector<std::filesystem::path> directories;
  /// Account deletions to replay: those stored with the backup, plus those in
  /// `--erasures`.
  std::vector<remove_user> erasures;
  std::uint64_t lost_files = 0; // uploads that the backup never contained
  bool has_loss = false;        // some data was skipped because of damage

private:
  std::optional<temporary_directory> directory_;
};

} // namespace caucus::cli
