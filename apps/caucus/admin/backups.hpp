// Finds backups in a folder or bucket, and fetches one. Needs no running node.
#pragma once

#include "apps/caucus/admin/admin.hpp"
#include "apps/caucus/admin/temporary_folder.hpp"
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

/// `caucus admin backup list`. Exit code 1: some cannot be read.
[[nodiscard]] int list_backups(const admin_options& options);

/// What `--from` names, as local copies. They last as long as this object.
class fetched_backup {
public:
  /// Works in a new folder in `scratch`. Never guesses: if the backups are of
  /// several clusters, `--cluster` or `wanted` must name one. Tells stderr
  /// which backup it takes. Throws std::runtime_error.
  fetched_backup(const admin_options& options,
                 const std::filesystem::path& scratch, cluster_id wanted = {});

  std::vector<std::filesystem::path> folders;
  std::vector<remove_user> erasures; // the newest list, and `--erasures`
  std::uint64_t lost_files = 0;

private:
  std::optional<temporary_folder> folder_;
};

} // namespace caucus::cli
