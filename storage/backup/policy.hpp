// The backup schedule and retention policy.
#pragma once

#include "storage/backup/format.hpp"

#include <chrono>
#include <optional>

namespace caucus::backups {

struct policy {
  std::chrono::seconds interval = std::chrono::minutes{5};
  std::size_t keep = 12;
  std::size_t keep_daily = 7;

  /// Selects the backups to retain from `all`, which is sorted newest first:
  /// the newest `keep`, and the last backup of each of `keep_daily` earlier UTC
  /// days. Only days with a backup count, so neither a long outage nor a wrong
  /// clock deletes everything.
  ///
  /// A backup with lagging shards never displaces an up-to-date daily backup.
  /// The last backup before a cluster rollback is also retained, if it was
  /// taken on one of the retained days.
  [[nodiscard]] std::vector<kept_backup>
  choose_kept(const std::vector<kept_backup>& all) const;

  /// How long `node` waits for another node's backup before taking over, in ms.
  /// The delay is staggered by node id, so that one node goes first.
  [[nodiscard]] unix_ms grace_ms(node_id node) const;

  /// Returns when `self` should start its next backup. Ignores an incomplete
  /// backup, whose writer may be partitioned, and future timestamps, which come
  /// from a wrong clock.
  [[nodiscard]] unix_ms find_due_time(const std::optional<manifest>& newest,
                                      const claim& claimed, node_id self,
                                      unix_ms now) const;

  /// The backoff after this many consecutive failed or incomplete backups.
  [[nodiscard]] unix_ms retry_ms(unsigned failures) const;
};

} // namespace caucus::backups
