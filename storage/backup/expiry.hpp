// Deletes the backups of former clusters, which no pruning reaches, and finds
// those that only the operator can decide about.
#pragma once

#include "storage/backup/policy.hpp"
#include "storage/backup/repository.hpp"

#include <functional>

namespace caucus::backups {

/// What becomes of all backups of one cluster in one destination.
enum class expiry : std::uint8_t {
  never,   // they may be the last copy of some data, or there are none
  pending, // their retention period has not ended yet
  due,
};

/// Decides about the backups of `other` in the destination of `own`. They
/// expire only if `own` descends from the newest of them without a loss, and
/// `other` has written nothing since that restore, for the retention periods of
/// both clusters. One-off backups never expire.
[[nodiscard]] expiry judge_former(const repository& own, cluster_id other,
                                  const policy& rules, unix_ms now);

/// Decides about a cluster's own backups in a destination that it has left.
[[nodiscard]] expiry judge_left(repository& left, const policy& rules,
                                unix_ms now);

/// Deletes the cluster's directory. Stops early if `may_continue` returns
/// false, or if a bucket keeps old versions. Returns whether it has finished.
/// The manifests go last, so an interrupted deletion stays `due`.
bool remove_cluster(repository& expired,
                    const std::function<bool()>& may_continue);

/// Deletes the objects of a backup that failed before it wrote its manifest.
/// Call this only if no other node can be writing a backup.
void discard_unfinished(repository& target);

} // namespace caucus::backups
