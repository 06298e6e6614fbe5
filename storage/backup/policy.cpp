// The backup schedule and retention policy.
#include "storage/backup/policy.hpp"

#include "model/limits.hpp"
#include "model/limits/backups.hpp"

#include <algorithm>
#include <set>

namespace caucus::backups {

namespace {

constexpr unix_ms backup_day_ms = in_ms(std::chrono::days{1});

/// Returns the earliest UTC day whose daily backup may be retained.
unix_ms first_retained_day(const policy& rules,
                           const std::vector<kept_backup>& all) {
  std::vector<unix_ms> newest;
  for (const auto& backup : all)
    if (!backup.is_behind && newest.size() < rules.keep)
      newest.push_back(backup.began_ms);
  if (newest.empty())
    return 0;
  const auto days_per_backup
    = std::chrono::ceil<std::chrono::days>(rules.interval).count();
  return std::ranges::min(newest) / backup_day_ms
         - static_cast<unix_ms>(rules.keep_daily) * days_per_backup;
}

} // namespace

std::vector<kept_backup>
policy::choose_kept(const std::vector<kept_backup>& all) const {
  std::vector<kept_backup> kept;
  std::set<unix_ms> days;
  std::set<unix_ms> current_days;
  const auto first_day = first_retained_day(*this, all);
  for (const auto& backup : all) {
    const auto day = backup.began_ms / backup_day_ms;
    if (kept.size() >= keep && day < first_day && !backup.precedes_rollback)
      continue;
    const auto ends_one_of = [&](std::set<unix_ms>& seen) {
      return seen.insert(day).second && seen.size() <= keep_daily + 1;
    };
    const bool ends_day = ends_one_of(days);
    const bool is_last_current = !backup.is_behind && ends_one_of(current_days);
    if (kept.size() < keep || ends_day || is_last_current
        || (backup.precedes_rollback && days.size() <= keep_daily + 1))
      kept.push_back(backup);
  }
  return kept;
}

unix_ms policy::retention_ms() const {
  return static_cast<unix_ms>(keep_daily + 1)
           * in_ms(std::chrono::ceil<std::chrono::days>(interval))
         + static_cast<unix_ms>(keep) * in_ms(interval);
}

std::uint32_t policy::deleted_text_days() const {
  const std::chrono::milliseconds longest{full_interval_ms() + retention_ms()};
  return static_cast<std::uint32_t>(
    std::chrono::ceil<std::chrono::days>(longest).count());
}

unix_ms policy::full_interval_ms() const {
  return std::min(in_ms(limits::backup_full_interval),
                  static_cast<unix_ms>(keep_daily) * backup_day_ms);
}

bool policy::is_full_due(unix_ms due, unix_ms now) const {
  constexpr auto clock_skew = in_ms(std::chrono::hours{1});
  return due <= now || due > now + full_interval_ms() + clock_skew;
}

unix_ms policy::schedule_full(shard_id shard, unix_ms due, unix_ms now) const {
  const auto longest = full_interval_ms();
  const auto shortest = longest / 6;
  if (due != 0 && due <= now && due + longest >= now + shortest)
    return due + longest;
  return now + shortest
         + (longest - shortest) * shard.value()
             / static_cast<unix_ms>(limits::shard_count);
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

unix_ms policy::find_early_due_time(const manifest& newest,
                                    const claim& claimed, node_id self,
                                    unix_ms now) const {
  // The claim file remains after its backup has finished.
  if (claimed.at_ms <= newest.began_ms())
    return 0;
  return find_due_time(std::nullopt, claimed, self, now);
}

unix_ms policy::retry_ms(unsigned failures) const {
  return std::min(in_ms(interval), in_ms(limits::backup_retry)
                                     << std::min(failures - 1, 20U));
}

} // namespace caucus::backups
