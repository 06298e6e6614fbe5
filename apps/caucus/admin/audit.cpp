// Prints the pages of `audit.list` as they arrive.
#include "apps/caucus/admin/audit.hpp"

#include "apps/caucus/admin/requests.hpp"
#include "apps/caucus/commands.hpp"
#include "apps/caucusd/clock.hpp"
#include "support/text.hpp"
#include "support/utc_time.hpp"

#include <nlohmann/json.hpp>

#include <ctime>
#include <iostream>
#include <set>

namespace caucus::cli {

namespace {

/// Reads a time in UTC, or an age such as `30m`, `12h` or `7d`.
std::optional<unix_ms> parse_audit_bound(std::string_view text, unix_ms now) {
  for (const auto& [unit, ms] :
       {std::pair{'m', 60'000}, {'h', 3'600'000}, {'d', 86'400'000}})
    if (const auto count
        = parse_number<std::uint32_t>(text.substr(0, text.size() - 1));
        count && text.ends_with(unit))
      return now - unix_ms{*count} * ms;
  if (text.ends_with('Z'))
    text.remove_suffix(1);
  const std::string whole{take_part(text, '.')};
  const auto fraction = parse_number<unsigned>(text.empty() ? "000" : text);
  if (!fraction || (!text.empty() && text.size() != 3))
    return std::nullopt;
  for (const auto* format :
       {"%Y-%m-%dT%H:%M:%S", "%Y-%m-%dT%H:%M", "%Y-%m-%d"}) {
    std::tm time{};
    const char* rest = ::strptime(whole.c_str(), format, &time);
    if (rest == nullptr || *rest != '\0')
      continue;
    const int day = time.tm_mday;
    const unix_ms seconds = ::timegm(&time); // turns 30 February into March
    if (time.tm_mday == day)
      return seconds * 1000 + *fraction;
  }
  return std::nullopt;
}

std::optional<unix_ms> read_audit_bound(const std::string& name,
                                        const std::string& text, unix_ms now) {
  if (text.empty())
    return std::nullopt;
  const auto time = parse_audit_bound(text, now);
  if (!time)
    throw wrong_options{
      "--" + name
      + " must be a valid time in UTC, such as 2026-12-20 or "
        "2026-12-20T18:30, or an age, such as 30m, 12h or 7d"};
  return time;
}

std::string format_audit_bound(const std::string& name,
                               std::optional<unix_ms> time) {
  return time ? name + '=' + std::to_string(std::max<unix_ms>(*time, 1)) + '&'
              : "";
}

std::string make_audit_path(const admin_options& options) {
  if (!options.user.empty() && !valid_user_id(options.user))
    throw wrong_options{"--user must be a username or the name of an API key"};
  const auto now = node::now_ms();
  const auto since = read_audit_bound("since", options.since, now);
  const auto until = read_audit_bound("until", options.until, now);
  if (since && until && *since >= *until)
    throw wrong_options{"--since must be earlier than --until, as in "
                        "--since 2h --until 1h"};
  // A valid user id needs no escaping.
  return "/api/v1/admin/audit?" + format_audit_bound("since", since)
         + format_audit_bound("until", until)
         + (options.user.empty() ? "" : "user=" + options.user + '&')
         + "after=";
}

nlohmann::json read_audit_page(const admin_options& options,
                               const std::string& path) {
  try {
    return nlohmann::json::parse(ask(options, "GET", path));
  } catch (const rejected_request& why) {
    if (why.body.find("no such endpoint") == std::string::npos)
      throw;
    throw std::runtime_error{
      "this node runs an older release, which writes audit records only to "
      "stderr: ask an upgraded node with --url"};
  }
}

/// The node has already escaped control characters in `text`.
std::string format_audit_line(const nlohmann::json& record) {
  const auto time = record.at("time").get<unix_ms>();
  return format_utc(time, "%Y-%m-%dT%H:%M:%S.")
         + std::to_string(1000 + time % 1000).substr(1)
         + "Z node=" + record.at("node").dump() + ' '
         + record.at("text").get<std::string>() + '\n';
}

} // namespace

int print_audit_log(const admin_options& options) {
  const auto path = make_audit_path(options);
  auto page = read_audit_page(options, path);
  std::set<nlohmann::json> gaps;
  std::cout << (options.json ? R"({"records":[)" : "");
  for (const char* comma = "";;) {
    for (const auto& record : page.at("records"))
      std::cout << (options.json ? std::exchange(comma, ",") + record.dump()
                                 : format_audit_line(record));
    gaps.insert(page.at("gaps").begin(), page.at("gaps").end());
    if (!page.contains("next") || !std::cout)
      break;
    page = read_audit_page(options, path + page.at("next").get<std::string>());
  }
  if (options.json)
    std::cout << R"(],"gaps":)" << nlohmann::json(gaps) << "}\n";
  std::cout << std::flush;
  for (const auto& gap : gaps)
    std::cerr << "caucus: records may be missing: node " << gap.at("node")
              << ": " << gap.at("reason").get<std::string>() << '\n';
  return gaps.empty() && std::cout ? 0 : 1;
}

} // namespace caucus::cli
