// Restores the tables and uploaded files from a backup.
#pragma once

#include "storage/backup/repository.hpp"

#include <functional>

namespace caucus::storage {
class database;
} // namespace caucus::storage

namespace caucus::backups {

/// Called with a one-line description of each corrupt file or shard that is
/// skipped. A handler may throw to abort the restore.
struct damage_handlers {
  std::function<void(const std::string&)> file;
  std::function<void(const std::string&)> shard;
};

/// Restores a replica of each Raft group into the empty `db`, with all Raft log
/// entries applied, and writes the uploaded files to the directory `uploads`.
/// The caller must check that this binary supports `backup.format`.
void unpack(repository& from, const manifest& backup, storage::database& db,
            const std::string& uploads, const damage_handlers& on_damage);

} // namespace caucus::backups
