// Tests how `caucus load` reports its results.
#include "apps/caucus/load/report.hpp"

#include <doctest/doctest.h>
#include <nlohmann/json.hpp>

#include <memory>

namespace report_test {

using namespace caucus::cli;

namespace {

// Returns a sample report. It is on the heap, because histograms are large.
std::unique_ptr<load_report> sample() {
  auto report = std::make_unique<load_report>();
  report->options.workload = scenario::fanout;
  report->options.connections = 10;
  report->seconds = 2;
  report->acked = 20;
  report->delivered = 400;
  report->ack.record(3'000'000);
  report->totals = {.acked = 20, .delivered = 400, .expected = 400};
  report->options.server = {1};
  report->server.end = {.cpu_seconds = 0.004, .rss_bytes = 1 << 20};
  report->connections.begin.rss_bytes = 100'000;
  report->connections.end.rss_bytes = 150'000;
  return report;
}

} // namespace

TEST_CASE("rates and costs are per second and per delivery") {
  auto json = to_json(*sample());
  CHECK(json["acks_per_s"] == 10);
  CHECK(json["deliveries_per_s"] == 200);
  CHECK(json["server"]["cpu_us_per_unit"] == doctest::Approx(10));
  CHECK(json["rss_bytes_per_session"] == 5000);
  CHECK(json["ack"]["p50_us"] == 3000);
  CHECK(json["good"] == true);
}

TEST_CASE("the table has rounded figures with units") {
  CHECK(to_table(to_json(*sample())) == R"(fanout: 10 connections for 2.0 s
                       rate      median         p99         max
  sends               10 /s      3.0 ms      3.0 ms      3.0 ms
  server        0.00 cores, 1 MB, 10.0 us per delivery
  generator     0.00 cores, 0 MB, 0.0 us per delivery
  delivered     400 of 400
)");
}

TEST_CASE("the number of lost messages is unknown if a page was not read") {
  auto report = sample();
  report->found = {.acknowledged = 20, .lost = 5, .whole = false};
  auto json = to_json(*report);
  CHECK(json["read_back"]["lost"].is_null());
  CHECK(json["read_back"]["doubled"].is_null());
  CHECK(json["good"] == false);
}

TEST_CASE("an idle session costs CPU per second") {
  auto report = sample();
  report->options.workload = scenario::idle;
  auto json = to_json(*report);
  CHECK(json["server"]["cpu_us_per_unit"] == doctest::Approx(200));
}

TEST_CASE(
  "a missing delivery is an error unless the reader was told to catch up") {
  auto report = sample();
  report->totals.delivered = 399;
  CHECK(!good(*report));
  report->totals.heads = 1;
  CHECK(good(*report));
}

TEST_CASE("every message must be answered, and read back exactly once") {
  auto report = sample();
  report->found = read_back_counts{.acknowledged = 20, .lost = 0, .doubled = 0};
  CHECK(good(*report));
  report->found->lost = 1;
  CHECK(!good(*report));
  report->found = read_back_counts{.acknowledged = 20, .lost = 0, .doubled = 1};
  CHECK(!good(*report));
  CHECK(to_json(*report)["read_back"]["doubled"] == 1);
  report->found = read_back_counts{.acknowledged = 20, .whole = false};
  CHECK(!good(*report));
  report->found.reset();
  report->totals.pending = 1;
  CHECK(!good(*report));
}

TEST_CASE("an extra delivery, a refusal or a lost session is an error") {
  auto twice = sample();
  twice->totals.delivered = 401;
  CHECK(!good(*twice));
  auto rejected = sample();
  rejected->totals.errors["rate_limited"] = 2;
  CHECK(!good(*rejected));
  CHECK(to_table(to_json(*rejected)).find("2 rate_limited")
        != std::string::npos);
  auto lost = sample();
  lost->totals.connections_lost = 1;
  CHECK(!good(*lost));
}

TEST_CASE("without a server to measure, the report has no server figures") {
  auto report = sample();
  report->options.server.clear();
  auto json = to_json(*report);
  CHECK(!json.contains("server"));
  CHECK(to_table(json).find("server") == std::string::npos);
}

TEST_CASE("scenarios without messages report costs per reconnect or page") {
  auto report = sample();
  report->options.workload = scenario::history;
  for (int i = 0; i < 8; ++i)
    report->errand.record(2'000'000);
  auto json = to_json(*report);
  CHECK(json["errands_per_s"] == 4);
  CHECK(json["errand"]["p50_us"] == 2000);
  CHECK(json["server"]["cpu_us_per_unit"] == doctest::Approx(500));
  report->totals.errors["timeout"] = 1;
  CHECK(!good(*report));
}

} // namespace report_test
