// A user's notification settings: quiet hours and message previews.
//
// These structs are stored on disk, so new fields must be appended and have a
// default (support/codec.hpp).
#pragma once

#include "model/contract/schema.hpp"
#include "model/limits/preferences.hpp"
#include "model/time.hpp"
#include "support/version_marks.hpp"

#include <limits>
#include <optional>
#include <string>

namespace caucus {

struct user_row;

inline constexpr std::uint32_t minutes_per_day = 24 * 60;

struct quiet_hours {
  std::uint32_t from = 0;
  std::uint32_t to = 0;
  std::string time_zone{};

  bool operator==(const quiet_hours&) const = default;
};

struct notification_settings {
  std::optional<quiet_hours> quiet{};
  bool hides_text = false;
  unix_ms pause_end_ms = 0; // may be in the past

  static constexpr std::tuple added_fields{
    added_field{&notification_settings::pause_end_ms, 6}};

  bool operator==(const notification_settings&) const = default;
};

/// The end time of a notification pause that never expires. "Do not disturb"
/// uses it, because it lasts until the user selects another status.
inline constexpr unix_ms paused_for_ever = std::numeric_limits<unix_ms>::max();

/// The time until which the user's notifications are deferred, or 0 if they are
/// not.
[[nodiscard]] unix_ms paused_until(const user_row& user, unix_ms now);

[[nodiscard]] bool hides_text(const user_row& user);

// -- JSON schemas, shared by commands and responses ---------------------------

void describe(auto& d, std::derived_from<quiet_hours> auto& hours) {
  constexpr auto minute = api::number(0, minutes_per_day - 1);
  d.object("QuietHours",
           "A daily period during which notifications are deferred.");
  d.required("from", hours.from, minute,
             "The start time, in minutes after midnight.");
  d.required("to", hours.to, minute,
             "The end time, in minutes after midnight. If less than `from`, "
             "the period ends on the next day.");
  d.required("time_zone", hours.time_zone,
             api::text(1, limits::time_zone_bytes_max),
             "An IANA time zone name, such as `Europe/Berlin`.");
  d.check(hours.from != hours.to, "`from` and `to` must differ");
}

void describe(auto& d,
              std::derived_from<notification_settings> auto& settings) {
  d.optional("quiet_hours", settings.quiet);
  d.optional("hide_text", settings.hides_text,
             "If true, notifications omit the message text.");
}

} // namespace caucus
