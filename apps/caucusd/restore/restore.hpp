// Creates a new cluster's data folder from survivors and backups.
#pragma once

#include "model/ids.hpp"
#include "model/log/removal_commands.hpp"

#include <filesystem>
#include <functional>
#include <memory>
#include <string>
#include <vector>

namespace caucus::storage {
class database;
} // namespace caucus::storage

namespace caucus::node {

/// Called with one line of text for each step.
using restore_progress = std::function<void(const std::string&)>;

struct recovery {
  /// Data folders of stopped nodes.
  std::vector<std::filesystem::path> survivors{};
  /// Copies, or folders with copies in folders node-N.
  std::vector<std::filesystem::path> backups{};
  std::vector<remove_user> erasures{}; // people to remove from the new folder
  std::filesystem::path to{};
  bool gives_up_shards = false;     // those without a copy begin empty
  bool has_lost_file_store = false; // so the files come from the backup
  bool is_store_only = false;       // files and token.key stay where they are
  restore_progress progress{};
  /// Gets a text that says what may be missing, before anything is written.
  /// Throws to stop. May be null.
  std::function<void(const std::string&)> confirm{};
};

/// Creates the folder `to`: a cluster with a new id and one node, which has the
/// number of the first copy's node. Each Raft group comes from the copy with
/// the newest log, of which all entries count (decision 0108). Webhooks get
/// some events again. Changes no copy. Blocks.
///
/// Throws std::runtime_error if no copy has a shard, the copies are of
/// different clusters, a survivor runs, `to` exists, or a file is damaged. It
/// then deletes what it has written. Until all is done, the folder is called
/// `to`.part.
void recover(const recovery& request);

/// Throws as `recover` does.
[[nodiscard]] cluster_id cluster_of_survivor(const std::filesystem::path& dir);

/// A recovery without survivors. Returns a one-line message if it fails.
[[nodiscard]] std::string
restore(const std::vector<std::filesystem::path>& from,
        const std::filesystem::path& to, const restore_progress& progress,
        const std::vector<remove_user>& erasures = {});

/// The copies in `from`. `on_skipped` gets a line for each incomplete one.
/// Throws std::runtime_error if a folder has no copy, or if there are too many.
[[nodiscard]] std::vector<std::filesystem::path>
find_backup_copies(const std::vector<std::filesystem::path>& from,
                   const restore_progress& on_skipped);

/// Opens a copy read-only. Throws std::runtime_error if it is damaged or newer.
[[nodiscard]] std::unique_ptr<storage::database>
open_backup_copy(const std::filesystem::path& dir);

} // namespace caucus::node
