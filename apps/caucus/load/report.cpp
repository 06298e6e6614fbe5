// The result of a load run, as a table or as JSON.
#include "apps/caucus/load/report.hpp"

#include "apps/caucus/load/frames.hpp"

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include <charconv>
#include <utility>

namespace caucus::cli {

namespace {

double per(double amount, double count) {
  return count > 0 ? amount / count : 0;
}

double rate(std::uint64_t count, const load_report& report) {
  return per(static_cast<double>(count), report.seconds);
}

/// The server's or generator's CPU time per unit of work, such as a send or a
/// delivery.
double cpu_us_per_unit(const load_report& report, const usage_span& usage) {
  const auto units = [&report] {
    const auto errands = static_cast<double>(report.errand.count());
    const auto acked = static_cast<double>(report.acked);
    const auto delivered = static_cast<double>(report.delivered);
    switch (report.options.workload) {
      case scenario::send: return acked;
      case scenario::fanout:
      case scenario::groups: return delivered;
      case scenario::day:
      case scenario::idle:
        return static_cast<double>(report.options.connections) * report.seconds;
      case scenario::storm:
      case scenario::history: return errands;
    }
    return 0.0;
  };
  return per(usage.cpu_seconds() * 1e6, units());
}

double rss_per_connection(const load_report& report) {
  return per(static_cast<double>(report.connections.end.rss_bytes)
               - static_cast<double>(report.connections.begin.rss_bytes),
             static_cast<double>(report.options.connections));
}

nlohmann::json usage_json(const load_report& report, const usage_span& usage) {
  return {{"cpu_s", usage.cpu_seconds()},
          {"cpu_share", per(usage.cpu_seconds(), report.seconds)},
          {"cpu_us_per_unit", cpu_us_per_unit(report, usage)},
          {"rss_bytes", usage.end.rss_bytes}};
}

nlohmann::json timeline_json(const load_report& report) {
  auto samples = nlohmann::json::array();
  for (const auto& [seconds, delivery, server] : report.timeline)
    samples.push_back(
      {{"seconds", seconds},
       {"delivery", delivery},
       {"cpu_s", server.cpu_seconds - report.server.begin.cpu_seconds},
       {"rss_bytes", server.rss_bytes}});
  return samples;
}

/// Formats one table row with a rate and its latencies. Empty if there are no
/// samples.
std::string latency_row(std::string_view title, double per_second,
                        const nlohmann::json& latency) {
  if (latency["count"] == 0)
    return {};
  const auto ms
    = [&](const char* key) { return latency[key].get<double>() / 1000; };
  return fmt::format("  {:<14}{:>8.0f} /s{:>9.1f} ms{:>9.1f} ms{:>9.1f} ms\n",
                     title, per_second, ms("p50_us"), ms("p99_us"),
                     ms("max_us"));
}

std::string usage_row(const nlohmann::json& report, const char* process) {
  if (!report.contains(process))
    return {};
  const auto& usage = report[process];
  return fmt::format(
    "  {:<14}{:.2f} cores, {:.0f} MB, {:.1f} us per {}\n", process,
    usage["cpu_share"].get<double>(), usage["rss_bytes"].get<double>() / 1e6,
    usage["cpu_us_per_unit"].get<double>(), report["unit"].get<std::string>());
}

/// Formats the delivery checks and the error counts.
std::string outcome_rows(const nlohmann::json& report) {
  std::string text;
  if (report["expected"] != 0)
    text += fmt::format("  delivered     {} of {}\n",
                        report["delivered"].dump(), report["expected"].dump());
  if (const auto found = report.value("read_back", nlohmann::json{});
      !found.is_null())
    text += found["whole"] == true
              ? fmt::format("  read back     {} lost, {} duplicated\n",
                            found["lost"].dump(), found["doubled"].dump())
              : "  read back     not finished\n";
  for (const auto* key : {"heads", "unanswered", "sessions_lost"})
    if (report[key] != 0)
      text += fmt::format("  {:<14}{}\n", key, report[key].dump());
  for (const auto& [code, count] : report["errors"].items())
    text += fmt::format("  errors        {} {}\n", count.dump(), code);
  return text;
}

} // namespace

tally::tally(const std::string& run, std::vector<bool> acknowledged)
  : key_(R"("cid":")" + run), acknowledged_(std::move(acknowledged)),
    found_(acknowledged_.size()) {}

std::uint64_t tally::take(std::string_view page) {
  bool ours = false;
  for (auto at = page.find(key_); at != std::string_view::npos;
       at = page.find(key_, at)) {
    at += key_.size();
    std::size_t number = found_.size();
    std::from_chars(page.data() + at, page.data() + page.size(), number);
    if (number < found_.size())
      ++found_[number];
    ours = true;
  }
  // A history page is sorted by `seq`, so the first match is the lowest seq.
  return ours ? number_after(page, R"("seq")") : 0;
}

read_back_counts tally::counts() const {
  read_back_counts result;
  for (std::size_t i = 0; i < found_.size(); ++i) {
    result.acknowledged += acknowledged_[i] ? 1 : 0;
    result.lost += acknowledged_[i] && found_[i] == 0 ? 1 : 0;
    result.doubled += found_[i] > 1 ? 1 : 0;
  }
  return result;
}

bool good(const load_report& report) {
  const auto& totals = report.totals;
  const auto found = report.found.value_or(read_back_counts{});
  // The node sends slow clients a `heads` event instead of messages. Only the
  // `day` scenario fetches those messages, so the others may miss deliveries.
  const auto may_skip
    = totals.heads > 0 && report.options.workload != scenario::day;
  return totals.connections_lost == 0 && totals.errors.empty()
         && totals.pending == 0 && found.lost == 0 && found.doubled == 0
         && found.whole
         && (totals.delivered == totals.expected
             || (may_skip && totals.delivered < totals.expected));
}

nlohmann::json to_json(const load_report& report) {
  const auto& options = report.options;
  const auto& totals = report.totals;
  nlohmann::json result{{"scenario", traits_of(options.workload).name},
                        {"unit", traits_of(options.workload).unit},
                        {"connections", options.connections},
                        {"users", options.users},
                        {"members", options.members},
                        {"window", options.window},
                        {"rate", options.rate},
                        {"seconds", report.seconds},
                        {"good", good(report)},
                        {"acks_per_s", rate(report.acked, report)},
                        {"deliveries_per_s", rate(report.delivered, report)},
                        {"errands_per_s", rate(report.errand.count(), report)},
                        {"ack", report.ack.latencies()},
                        {"delivery", report.delivery.latencies()},
                        {"errand", report.errand.latencies()},
                        {"delivered", totals.delivered},
                        {"expected", totals.expected},
                        {"heads", totals.heads},
                        {"errors", totals.errors},
                        {"unanswered", totals.pending},
                        {"sessions_lost", totals.connections_lost},
                        {"generator", usage_json(report, report.own)}};
  if (!report.timeline.empty())
    result["timeline"] = timeline_json(report);
  if (!options.server.empty()) {
    result["server"] = usage_json(report, report.server);
    result["rss_bytes_per_session"] = rss_per_connection(report);
  }
  if (const auto& found = report.found) {
    result["read_back"] = {{"acknowledged", found->acknowledged},
                           {"lost", found->lost},
                           {"doubled", found->doubled},
                           {"whole", found->whole}};
    if (!found->whole) // unknown unless all pages were read
      result["read_back"].update({{"lost", nullptr}, {"doubled", nullptr}});
  }
  return result;
}

std::string to_table(const nlohmann::json& report) {
  auto text = fmt::format(
    "{}: {} connections for {:.1f} s\n", report["scenario"].get<std::string>(),
    report["connections"].dump(), report["seconds"].get<double>());
  const auto rows
    = latency_row("sends", report["acks_per_s"].get<double>(), report["ack"])
      + latency_row("deliveries", report["deliveries_per_s"].get<double>(),
                    report["delivery"])
      + latency_row("other requests", report["errands_per_s"].get<double>(),
                    report["errand"]);
  if (!rows.empty())
    text += fmt::format("{:>27}{:>12}{:>12}{:>12}\n{}", "rate", "median", "p99",
                        "max", rows);
  text += usage_row(report, "server") + usage_row(report, "generator");
  if (report["scenario"] == "idle" && report.contains("server"))
    text += fmt::format("  memory        {:.1f} KB per connection\n",
                        report["rss_bytes_per_session"].get<double>() / 1000);
  return text + outcome_rows(report);
}

} // namespace caucus::cli
