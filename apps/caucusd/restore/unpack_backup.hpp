// Makes a local copy of a backup, which `restore` can read.
#pragma once

#include "apps/caucusd/restore/restore.hpp"
#include "storage/backup/repository.hpp"

namespace caucus::node {

/// Creates the folder `to`, as if one node had had all shards and files.
/// Blocks. Throws std::runtime_error with one line.
void unpack_backup(backups::repository& from, const backups::manifest& backup,
                   const std::filesystem::path& to,
                   const restore_progress& on_lost_file);

} // namespace caucus::node
