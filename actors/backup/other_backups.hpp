// Looks after the backups that this cluster's pruning does not reach: those of
// other clusters in its destination, and its own in the default directory after
// the destination has changed.
#pragma once

#include "actors/backup/backup.hpp"

#include <functional>

namespace caucus {

/// Deletes those that have expired, while `may_continue` returns true. Call it
/// only if the newest backup in `deps.target` lacks nothing. Only its writer
/// deletes in that destination, but every node has its own default directory.
/// Blocks, and throws on failure.
void expire_other_backups(const backup_deps& deps, bool is_writer,
                          const std::function<bool()>& may_continue);

/// Names in the node's status those that are older than the retention period,
/// and will not expire. A cluster that started empty may have done so by
/// accident, so it first warns about earlier clusters for that period. Blocks.
void report_other_backups(const backup_deps& deps);

} // namespace caucus
