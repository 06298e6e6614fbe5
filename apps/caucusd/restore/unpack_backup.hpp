// Makes a local copy of a backup, which `restore` can read.
#pragma once

#include "storage/backup/unpack.hpp"

#include <filesystem>

namespace caucus::node {

/// Creates the folder `to`, as if one node had had all shards and files.
/// Blocks. Throws std::runtime_error with one line.
void unpack_backup(backups::repository& from, const backups::manifest& backup,
                   const std::filesystem::path& to,
                   const backups::damage_handlers& on_damage);

} // namespace caucus::node
