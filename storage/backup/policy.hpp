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
  /// days. Days without a backup count only once `keep` up-to-date backups have
  /// followed, so one backup with a wrong clock does not delete everything.
  ///
  /// A backup with lagging shards never displaces an up-to-date daily backup.
  /// The last backup before a cluster rollback is also retained, if it was
  /// taken on one of the retained days.
  [[nodiscard]] std::vector<kept_backup>
  choose_kept(const std::vector<kept_backup>& all) const;

  /// The longest time for which a backup is retained, while backups succeed.
  [[nodiscard]] unix_ms retention_ms() const;

  /// The most days for which backups contain deleted text, while they succeed.
  [[nodiscard]] std::uint32_t deleted_text_days() const;

  /// The longest time between two full backups of a shard. A low `keep_daily`
  /// shortens this time, so that deleted text leaves the backups sooner. 0
  /// means that a full backup follows each purge.
  [[nodiscard]] unix_ms full_interval_ms() const;

  /// Whether the full backup that was scheduled for `due` should be taken. Also
  /// true if a wrong clock or an earlier policy has set `due` too far ahead.
  [[nodiscard]] bool is_full_due(unix_ms due, unix_ms now) const;

  /// Schedules the shard's next full backup, after a full backup at `now`.
  /// `due` is the previous result, or 0. After a first backup or an outage, the
  /// shards are staggered, so that a few of them are due each day.
  [[nodiscard]] unix_ms schedule_full(shard_id shard, unix_ms due,
                                      unix_ms now) const;

  /// How long `node` waits for another node's backup before taking over, in ms.
  /// The delay is staggered by node id, so that one node goes first.
  [[nodiscard]] unix_ms grace_ms(node_id node) const;

  /// Returns when `self` should start its next backup. Ignores an incomplete
  /// backup, whose writer may be partitioned, and future timestamps, which come
  /// from a wrong clock.
  [[nodiscard]] unix_ms find_due_time(const std::optional<manifest>& newest,
                                      const claim& claimed, node_id self,
                                      unix_ms now) const;

  /// Like `find_due_time`, for a backup that is needed ahead of the schedule.
  /// Only a backup in progress on another node delays an early backup.
  [[nodiscard]] unix_ms find_early_due_time(const manifest& newest,
                                            const claim& claimed, node_id self,
                                            unix_ms now) const;

  /// The backoff after this many consecutive failed or incomplete backups.
  [[nodiscard]] unix_ms retry_ms(unsigned failures) const;
};

} // namespace caucus::backups
