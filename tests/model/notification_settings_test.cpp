#include "model/conversations/message.hpp"
#include "support/time_zone.hpp"

#include <doctest/doctest.h>

namespace notification_settings_test {

using namespace caucus;
using namespace std::chrono;

namespace {

unix_ms utc(month_day date, seconds time) {
  return in_ms((sys_days{2026y / date} + time).time_since_epoch());
}

user_row sleeper(const quiet_hours& hours) {
  return {.notifications = notification_settings{hours}};
}

} // namespace

TEST_CASE("a pause lasts until its end, or until that of the quiet hours") {
  auto user = sleeper({22 * 60, 7 * 60, "UTC"});
  const auto noon = utc(May / 1, 12h);
  auto& end = user.notifications->pause_end_ms = noon + 1234;
  CHECK(paused_until(user, noon) == end);
  CHECK(paused_until(user, end) == 0);
  end = utc(May / 1, 23h);
  CHECK(paused_until(user, noon) == utc(May / 2, 7h));
  user.notifications->quiet.reset();
  CHECK(paused_until(user, noon) == end);
}

TEST_CASE("quiet hours follow the clock of their zone, across midnight") {
  const auto user = sleeper({22 * 60, 7 * 60, "Asia/Calcutta"});
  const auto begin = utc(May / 1, 16h + 30min);
  const auto end = utc(May / 2, 1h + 30min);
  CHECK(paused_until(user, begin - 1) == 0);
  CHECK(paused_until(user, begin) == end);
  CHECK(paused_until(user, end - 1) == end);
  CHECK(paused_until(user, end) == 0);
}

TEST_CASE("quiet hours end on time when summer time begins or ends") {
  const auto user = sleeper({60, 7 * 60, "Europe/Berlin"});
  CHECK(paused_until(user, utc(March / 29, 10min)) == utc(March / 29, 5h));
  CHECK(paused_until(user, utc(October / 25, 10min)) == utc(October / 25, 6h));
  // The quiet hours end at 2:30, which the change to daylight saving time
  // skips.
  const auto skipped = sleeper({60, 150, "Europe/Berlin"});
  CHECK(paused_until(skipped, utc(March / 29, 10min)) == utc(March / 29, 1h));
}

TEST_CASE("only the status busy pauses notifications") {
  CHECK(paused_until({.chosen = presence_status::busy}, 1) == paused_for_ever);
  CHECK(paused_until({.chosen = presence_status::away}, 1) == 0);
}

TEST_CASE("a path is not a time zone") {
  CHECK(is_time_zone("UTC"));
  for (const auto* name :
       {"", "Europe", "localtime", "/etc/localtime", "../zoneinfo/UTC"})
    CHECK_FALSE(is_time_zone(name));
}

} // namespace notification_settings_test
