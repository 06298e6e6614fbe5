// Where a node's scheduled backups go, and what may be written there.
#pragma once

#include "storage/backup/repository.hpp"

#include <filesystem>
#include <string>

namespace caucus::backups {

/// The value of `--backup-to` and `--backup-key-file` that turns each off.
inline constexpr std::string_view option_none = "none";

struct destination {
  std::string url{}; // empty: no scheduled backups
  /// The default backup directory, even if `url` differs.
  std::string default_directory{};
  /// Whether the node may have peers, and has no `--backup-to`.
  bool is_unset_in_cluster = false;
  bool is_only_writer = false; // the node has no cluster port
  /// The existing directories besides `url` that are or were the node's
  /// default.
  std::vector<std::string> left_directories{};

  /// Such backups lie beside the signing key anyway, so they contain it.
  [[nodiscard]] bool is_default() const {
    return !url.empty() && url == default_directory;
  }
};

/// What `choose_destination` needs to know about the node.
struct destination_options {
  std::string backup_to{};      // the option's value; empty if it is not set
  std::filesystem::path data{}; // must exist
  cluster_id cluster{};
  bool has_cluster_port = false;
  bool bootstraps_alone = false;
  /// Where the data directory has been before, without symbolic links.
  std::vector<std::string> earlier_data{};
};

/// Without `--backup-to`, a single node backs up to its default directory, and
/// continues after other nodes have joined. Creates that directory then.
[[nodiscard]] destination choose_destination(const destination_options& given);

/// Returns `DATA-backups`, or `/var/lib/caucus/backups` for a data directory in
/// `/var/lib/caucus`. Both survive the removal of the data directory. If the
/// node cannot own such a directory on the data's volume, returns
/// `DATA/backups`.
[[nodiscard]] std::filesystem::path
find_default_directory(const std::filesystem::path& data);

/// Throws unless the destination already holds unencrypted backups, or any
/// backups of this cluster.
void require_existing_plaintext(repository& target);

} // namespace caucus::backups
