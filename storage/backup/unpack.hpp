// Restores the tables and uploaded files from a backup.
#pragma once

#include "storage/backup/repository.hpp"

#include <functional>

namespace caucus::storage {
class database;
} // namespace caucus::storage

namespace caucus::backups {

/// A restore continues after damage, unless a handler throws. The handlers
/// run on any thread, but never concurrently.
struct damage_handlers {
  /// Called for each missing or corrupt object.
  std::function<void(const damage&)> object;
  /// Called with a one-line description of the data that is lost as a result.
  std::function<void(const std::string&)> loss;
};

/// Restores a replica of each Raft group into the empty `db`, with all Raft log
/// entries applied, and writes the uploaded files to the directory `uploads`.
/// The caller must check that this binary supports `backup.format`.
///
/// A group's log is applied up to its first damaged object. If its full backup
/// is damaged, the group comes from the newest earlier backup that has another.
void unpack(repository& from, const manifest& backup, storage::database& db,
            const std::string& uploads, const damage_handlers& on_damage);

} // namespace caucus::backups
