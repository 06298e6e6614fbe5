// Decides when a node backs up, and which backups stay.
#pragma once

#include "storage/backup/format.hpp"

#include <chrono>
#include <optional>

namespace caucus::backups {

struct policy {
  std::chrono::seconds interval = std::chrono::minutes{5};
  std::size_t keep = 12;
  std::size_t keep_daily = 7;

  /// `all` begins with the newest. Keeps the first `keep`, and the last one of
  /// each of `keep_daily` earlier days in UTC. Only days with a backup count,
  /// so neither a long outage nor a wrong clock removes them all. One that is
  /// behind takes no day from one that is not. The last one before a rollback
  /// stays as long as its day.
  [[nodiscard]] std::vector<kept_backup>
  choose_kept(const std::vector<kept_backup>& all) const;

  /// How long `node` leaves the work to another one, in ms. It differs between
  /// nodes, so that one of them takes over first.
  [[nodiscard]] unix_ms grace_ms(node_id node) const;

  /// When `self` should back up. Ignores an incomplete backup, whose writer may
  /// be cut off, and times in the future, which come from a wrong clock.
  [[nodiscard]] unix_ms find_due_time(const std::optional<manifest>& newest,
                                      const claim& claimed, node_id self,
                                      unix_ms now) const;

  /// The pause after this many failed or incomplete backups in a row.
  [[nodiscard]] unix_ms retry_ms(unsigned failures) const;
};

} // namespace caucus::backups
