// Restores the tables and uploaded files from a backup.
#pragma once

#include "storage/backup/repository.hpp"

#include <functional>
#include <span>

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

/// Where a restore has lost data.
struct unpack_losses {
  std::set<shard_id> outdated{}; // consistent, but without the newest changes
  std::set<shard_id> patched{};  // some rows are missing or outdated
  bool lacks_uploads = false;

  [[nodiscard]] bool empty() const {
    return outdated.empty() && patched.empty() && !lacks_uploads;
  }
};

/// Restores a replica of each Raft group into the empty `db`, with all Raft log
/// entries applied, and writes the uploaded files to the directory `uploads`,
/// unless that is empty. The caller must check that this binary supports
/// `backup.format`.
///
/// Whatever is damaged comes from the earlier backups in `from`, or from the
/// same cluster's backups in `others`, if any of them has it. A group's log is
/// applied up to the first entry that no backup has. If no full backup of a
/// shard is whole, only the rows in the damaged chunks are lost.
unpack_losses unpack(repository& from, const manifest& backup,
                     storage::database& db, const std::string& uploads,
                     const damage_handlers& on_damage,
                     std::span<repository> others = {});

} // namespace caucus::backups
