// Tests when a node takes a backup, and which backups are retained.
#include "storage/backup/policy.hpp"

#include <doctest/doctest.h>

#include <map>

namespace caucus::backups::policy_test {

constexpr unix_ms minute = 60'000;
constexpr unix_ms hour = 60 * minute;
constexpr unix_ms day = 24 * hour;

TEST_CASE("the newest backups stay, and the last one of earlier days") {
  const policy rules{.keep = 2, .keep_daily = 2};
  std::vector<kept_backup> kept;
  const auto add = [&](unix_ms hours) {
    kept.insert(kept.begin(),
                {std::to_string(hours), hours * hour, hours > 9000});
    kept = rules.choose_kept(kept);
    std::string names;
    for (const auto& backup : kept)
      names += backup.name + ' ';
    return names;
  };
  for (unix_ms hours = 0; hours < 100; ++hours)
    add(hours);
  CHECK(add(100) == "100 99 95 71 ");
  CHECK(add(9000) == "9000 100 95 ");
  add(9001); // the backups from here on have shards that are out of date
  CHECK(add(9002) == "9002 9001 9000 100 95 ");
}

TEST_CASE("a few shards get a full backup each day, also after an outage") {
  const policy rules;
  for (const unix_ms previous : {unix_ms{0}, 50 * day}) {
    std::map<unix_ms, int> shards_by_day;
    for (std::uint16_t i = 0; i < 64; ++i)
      for (auto due = rules.schedule_full(shard_id{i}, previous, 100 * day);
           due < 130 * day;
           due = rules.schedule_full(shard_id{i}, due, due + minute))
        ++shards_by_day[due / day];
    CHECK(shards_by_day[100] == 0);
    for (const auto& counted : shards_by_day)
      CHECK(counted.second <= 13);
  }
  CHECK(!rules.is_full_due(6 * day, 0));
  CHECK(rules.is_full_due(400 * day, 0)); // scheduled with a wrong clock
}

TEST_CASE("by default, no backup builds on a full backup that is 15 days old") {
  const policy rules;
  const auto step = in_ms(rules.interval);
  for (const unix_ms outage : {unix_ms{0}, 3 * day, 7 * day, 40 * day}) {
    CAPTURE(outage);
    // In the worst case, the outage starts just after midnight, when a full
    // backup is due.
    unix_ms full = step;
    unix_ms due = full + rules.full_interval_ms();
    const auto stops = due;
    const auto resumes = stops + outage;
    std::vector<kept_backup> kept; // named after the time of their full backup
    unix_ms longest = 0;
    for (auto now = full; now < resumes + 15 * day; now += step) {
      if (now == stops)
        now = resumes;
      if (rules.is_full_due(due, now)) {
        full = now;
        due = rules.schedule_full(shard_id{63}, due, now);
      }
      kept.insert(kept.begin(), {std::to_string(full), now});
      kept = rules.choose_kept(kept);
      if (now >= resumes + hour)
        longest = std::max(longest, now - std::stol(kept.back().name));
    }
    CHECK(longest <= 14 * day + hour); // garbage collection adds an hour
  }
}

TEST_CASE("other nodes take over backups only if the last writer stays down") {
  constexpr node_id self{0};
  constexpr node_id other{1};
  manifest newest{.kept = {{"", hour}}, .writer = self};
  const auto due = [&](claim claimed = {}, unix_ms now = 2 * hour) {
    return policy{}.find_due_time(newest, claimed, self, now);
  };
  CHECK(due() == hour + 5 * minute);
  newest.writer = other;
  CHECK(due() == hour + 6 * minute);
  CHECK(due({other, 2 * hour}) == 2 * hour + minute);
  CHECK(due({other, hour}, minute) == 0); // the other node's clock is ahead
  newest.behind = {shard_id{1}};
  CHECK(due() == 0);
}

TEST_CASE("an early backup waits only for another node's backup in progress") {
  constexpr node_id self{0};
  constexpr node_id other{1};
  const manifest newest{.kept = {{"", hour}}, .writer = self};
  const auto due = [&](claim claimed) {
    return policy{}.find_early_due_time(newest, claimed, self, hour + 2);
  };
  CHECK(due({other, hour - 1}) == 0); // the claim of an older backup
  CHECK(due({self, hour + 1}) == 0);
  CHECK(due({other, hour + 1}) == hour + 1 + minute);
}

} // namespace caucus::backups::policy_test
