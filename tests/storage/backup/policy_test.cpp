// Tests when a node takes a backup, and which backups are retained.
#include "storage/backup/policy.hpp"

#include <doctest/doctest.h>

namespace caucus::backups::policy_test {

constexpr unix_ms minute = 60'000;
constexpr unix_ms hour = 60 * minute;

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

} // namespace caucus::backups::policy_test
