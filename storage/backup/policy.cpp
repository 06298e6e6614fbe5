// The backup schedule and retention policy.
#include "storage/backup/policy.hpp"

#include "model/limits/backups.hpp"

#include <algorithm>
#include <set>

namespace caucus::backups {

std::vector<kept_backup>
policy::choose_kept(const std::vector<kept_backup>& all) const {
  std::vector<kept_backup> kept;
  std::set<unix_ms> days;
  std::set<unix_ms> current_days;
  for (const auto& backup : all) {
    const auto ends_one_of = [&](std::set<unix_ms>& seen) {
      return seen.insert(backup.began_ms / in_ms(std::chrono::days{1})).second
             && seen.size() <= keep_daily + 1;
    };
    const bool ends_day = ends_one_of(days);
    const bool is_last_current = !backup.is_behind && ends_one_of(current_days);
    if (kept.size() < keep || ends_day || is_last_current
        || (backup.precedes_rollback && days.size() <= keep_daily + 1))
      kept.push_back(backup);
  }
  return kept;
}

unix_ms policy::grace_ms(node_id node) const {
  constexpr unix_ms turns = 8;
  const auto least = std::min(in_ms(interval) / 2, in_ms(limits::backup_grace));
  return least + least * (node.value() % turns) / turns;
}

unix_ms policy::find_due_time(const std::optional<manifest>& newest,
                              const claim& claimed, node_id self,
                              unix_ms now) const {
  const auto grace = grace_ms(self);
  unix_ms due = 0;
  if (newest && newest->is_complete() && newest->began_ms() <= now + grace)
    due = newest->began_ms() + in_ms(interval)
          + (newest->writer == self ? 0 : grace);
  if (claimed.writer != self && claimed.at_ms <= now + grace)
    due = std::max(due, claimed.at_ms + grace);
  return due;
}

unix_ms policy::retry_ms(unsigned failures) const {
  return std::min(in_ms(interval), in_ms(limits::backup_retry)
                                     << std::min(failures - 1, 20U));
}

} // namespace caucus::backups
