// Unpacks a backup into a local directory that `restore` can read.
#pragma once

#include "storage/backup/unpack.hpp"

#include <filesystem>

namespace caucus::node {

/// Creates `to` as the data directory of a node that holds all shards and
/// files. Blocks. Throws std::runtime_error on failure.
backups::unpack_losses
unpack_backup(backups::repository& from, const backups::manifest& backup,
              const std::filesystem::path& to,
              const backups::damage_handlers& on_damage,
              std::span<backups::repository> others = {});

} // namespace caucus::node
