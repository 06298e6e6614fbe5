// Finds time zones with cctz.
#include "support/time_zone.hpp"

#include <cctz/time_zone.h>

#include <cstdlib>
#include <fstream>
#include <map>
#include <optional>
#include <sstream>

namespace caucus {

namespace {

/// Maps zone names and aliases to zoneinfo files. Browsers use legacy aliases
/// such as "Asia/Calcutta", which have no file in Debian 13.
std::map<std::string, std::string> read_zone_names() {
  const char* chosen = std::getenv("TZDIR");
  const std::string directory = chosen ? chosen : "/usr/share/zoneinfo";
  std::ifstream database{directory + "/tzdata.zi"};
  std::map<std::string, std::string> files{{"UTC", "UTC"}};
  for (std::string line; std::getline(database, line);) {
    if (!line.starts_with("Z ") && !line.starts_with("L "))
      continue;
    std::string kind, zone, alias;
    std::istringstream{line} >> kind >> zone >> alias;
    files.emplace(kind == "L" ? alias : zone, zone);
  }
  return files;
}

/// Passes only known names to cctz, which would otherwise open arbitrary paths
/// and cache every name.
std::optional<cctz::time_zone> find_zone(const std::string& name) {
  static const auto files = read_zone_names();
  const auto file = files.find(name);
  cctz::time_zone zone;
  if (file == files.end() || !cctz::load_time_zone(file->second, &zone))
    return std::nullopt;
  return zone;
}

} // namespace

bool is_time_zone(const std::string& name) {
  return find_zone(name).has_value();
}

std::chrono::seconds utc_offset(const std::string& zone,
                                std::chrono::sys_seconds time) {
  const auto found = find_zone(zone);
  return std::chrono::seconds{found ? found->lookup(time).offset : 0};
}

} // namespace caucus
