// caucus_rooms: runs the same chat room on Caucus or on another chat server,
// with the same load generator. Prints one line; --json has all figures.
#include "apps/caucusd/file_limit.hpp"
#include "bench/load/room.hpp"
#include "net/admission/client_address.hpp"

#include <CLI/CLI.hpp>
#include <nlohmann/json.hpp>

#include <cstdio>
#include <exception>
#include <fstream>
#include <iostream>

namespace caucus::bench {

namespace {

struct flags {
  std::string url;
  std::string dialect = "caucus";
  std::string json_file;
  room_options room;
};

double per(double amount, double count) {
  return count > 0 ? amount / count : 0;
}

nlohmann::json to_json(const flags& asked, const room_report& report) {
  const auto deliveries = static_cast<double>(report.deliveries);
  return {
    {"dialect", asked.dialect},
    {"connections", asked.room.connections},
    {"window", asked.room.rate > 0 ? 0 : asked.room.window},
    {"rate", asked.room.rate},
    {"seconds", report.seconds},
    {"seating_s", report.joining_seconds},
    {"messages_per_s",
     per(static_cast<double>(report.messages), report.seconds)},
    {"deliveries_per_s", per(deliveries, report.seconds)},
    {"missing", report.missing},
    {"ack", report.ack.latencies()},
    {"delivery", report.delivery.latencies()},
    {"last", report.last.latencies()},
    {"server",
     {{"cpu_s", report.server.cpu_seconds},
      {"cpu_us_per_unit", per(report.server.cpu_seconds * 1e6, deliveries)},
      {"rss_bytes", report.server.rss_bytes}}},
    {"generator",
     {{"cpu_s", report.generator.cpu_seconds},
      {"cpu_share", per(report.generator.cpu_seconds, report.seconds)}}}};
}

void print(const room_report& report) {
  const auto deliveries = static_cast<double>(report.deliveries);
  std::printf("  %.0f messages/s, %.0f deliveries/s, p50 %.1f ms, p99 %.1f ms; "
              "server %.2f us per delivery; generator %.0f %% of a core; "
              "%.0f missing\n",
              per(static_cast<double>(report.messages), report.seconds),
              per(deliveries, report.seconds),
              report.delivery.milliseconds(0.5),
              report.delivery.milliseconds(0.99),
              per(report.server.cpu_seconds * 1e6, deliveries),
              per(report.generator.cpu_seconds * 100, report.seconds),
              static_cast<double>(report.missing));
}

void add_flags(CLI::App& app, flags& into) {
  app.add_option("--url", into.url, "ws://HOST:PORT of the server")->required();
  app.add_option("--dialect", into.dialect,
                 "caucus, centrifugo, nats, jetstream, socketio or xmpp");
  app
    .add_option("--connections", into.room.connections,
                "Connections in the room")
    ->check(CLI::Range(2, 20'000));
  app.add_option("--window", into.room.window, "Messages in flight")
    ->check(CLI::Range(1, 1000));
  app
    .add_option("--rate", into.room.rate,
                "Messages per second, instead of a window")
    ->check(CLI::Range(0.0, 1e6));
  app.add_option("--seconds", into.room.seconds, "Duration of the measurement")
    ->check(CLI::Range(0.1, 60.0));
  app.add_option("--server-pid", into.room.server,
                 "Process ID of the server (repeatable)");
  app.add_option("--json", into.json_file,
                 "Write the results to this file as JSON");
}

int run(const flags& asked) {
  const auto speech = dialect_of(asked.dialect);
  const auto where = cli::parse_target(asked.url);
  if (!speech || !where || where->tls || !net::is_loopback(where->host)) {
    std::cerr << "caucus_rooms: --dialect or --url is wrong, or the server is "
                 "not on this machine\n";
    return 2;
  }
  speech->prepare(*where, asked.room.connections);
  const auto report = run_room(*speech, *where, asked.room);
  print(report);
  if (!asked.json_file.empty())
    std::ofstream{asked.json_file} << to_json(asked, report).dump(2) << '\n';
  return 0;
}

} // namespace

} // namespace caucus::bench

int main(int argc, char** argv) {
  using namespace caucus::bench;
  CLI::App app{"Benchmark a single chat room on Caucus or another server"};
  flags asked;
  add_flags(app, asked);
  CLI11_PARSE(app, argc, argv);
  (void)caucus::node::raise_file_limit();
  try {
    return run(asked);
  } catch (const std::exception& e) {
    std::cerr << "caucus_rooms: " << e.what() << '\n';
    return 1;
  }
}
