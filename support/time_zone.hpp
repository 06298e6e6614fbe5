// Local time in the zones of the IANA database, such as "Europe/Berlin". The
// first use of a zone reads a small file in $TZDIR or /usr/share/zoneinfo.
#pragma once

#include <chrono>
#include <string>

namespace caucus {

[[nodiscard]] bool is_time_zone(const std::string& name);

/// How far the zone's clocks are ahead of UTC at `time`. 0 for an unknown zone.
[[nodiscard]] std::chrono::seconds utc_offset(const std::string& zone,
                                              std::chrono::sys_seconds time);

} // namespace caucus
