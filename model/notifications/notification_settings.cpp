// Evaluates pauses, quiet hours and "Do not disturb".
#include "model/notifications/notification_settings.hpp"

#include "model/conversations/message.hpp"
#include "support/time_zone.hpp"

namespace caucus {

namespace {

/// The remaining quiet time according to the local clock, or 0 outside quiet
/// hours.
std::chrono::minutes quiet_time_left(const quiet_hours& hours,
                                     std::chrono::sys_seconds time) {
  const auto local = time + utc_offset(hours.time_zone, time);
  const auto until_end = [&](std::int64_t minute) {
    return (hours.to + minutes_per_day - minute % minutes_per_day)
           % minutes_per_day;
  };
  const auto left = until_end(local.time_since_epoch().count() / 60);
  return std::chrono::minutes{left <= until_end(hours.from) ? left : 0};
}

} // namespace

unix_ms paused_until(const user_row& user, unix_ms now) {
  using namespace std::chrono;
  if (user.chosen == presence_status::busy)
    return paused_for_ever;
  if (!user.notifications)
    return 0;
  const auto pause_end_ms = user.notifications->pause_end_ms > now
                              ? user.notifications->pause_end_ms
                              : 0;
  if (!user.notifications->quiet)
    return pause_end_ms;
  // A pause can end during quiet hours.
  const sys_seconds begin{
    floor<minutes>(milliseconds{std::max(now, pause_end_ms)})};
  // Advance in steps, because daylight saving time can start or end on any half
  // hour.
  auto end = begin;
  for (minutes left;
       (left = quiet_time_left(*user.notifications->quiet, end)) > 0min;)
    end += std::min<seconds>(left, 30min - end.time_since_epoch() % 30min);
  return end == begin ? pause_end_ms : in_ms(end.time_since_epoch());
}

bool hides_text(const user_row& user) {
  return user.notifications && user.notifications->hides_text;
}

} // namespace caucus
