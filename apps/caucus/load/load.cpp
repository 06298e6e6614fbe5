// `caucus load`: reads and checks its options, and prints the report.
#include "apps/caucus/load/load.hpp"

#include "apps/caucus/commands.hpp"
#include "apps/caucus/load/report.hpp"
#include "apps/caucus/target.hpp"
#include "apps/caucusd/file_limit.hpp"
#include "model/limits.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <fstream>
#include <iostream>
#include <limits>

namespace caucus::cli {

namespace {

constexpr std::size_t connections_max = 25'000; // an address has 28,000 ports

std::string complete_day(load_options& options) {
  if (options.connections > 0 || options.members > 0 || options.window > 0
      || options.rate > 0 || options.marks || options.read_back
      || !options.conv.empty())
    return "only --users and --speed change the load of the day";
  if (options.key.empty())
    return "day needs a --key, from `caucus admin key add`";
  if (options.users == 0)
    options.users = traits_of(scenario::day).users_max;
  options.connections = options.users;
  return options.users > connections_max * options.urls.size()
           ? "--users may be at most " + std::to_string(connections_max)
               + " for each --url"
           : "";
}

/// Completes the options of scenarios that send messages.
std::string complete_talk(load_options& options) {
  const auto& traits = traits_of(options.workload);
  const auto history = options.workload == scenario::history;
  if (options.window > 0 && options.rate > 0)
    return "give --window or --rate, not both";
  if (history && options.rate > 0)
    return "history takes a --window, not a --rate";
  if (!history && !options.conv.empty())
    return "only history takes a --conv";
  if (options.rate == 0 && options.window == 0)
    options.window = traits.window;
  if (traits.members == 0)
    return {};
  if (options.members == 0)
    options.members = traits.members;
  if (options.members < 2)
    return "--members must be at least 2";
  options.members = std::min(options.members, options.connections);
  return options.users > limits::people_list_max
           ? "--users is more than the limit for a group"
           : "";
}

int run_and_report(load_options options) {
  if (const auto problem = complete(options); !problem.empty())
    throw wrong_options{problem};
  // Each session needs a descriptor, and the usual soft limit is only 1024.
  (void)node::raise_file_limit();
  const auto report = run_load(options);
  const auto result = to_json(report);
  std::cout << to_table(result) << std::flush;
  if (!options.json_file.empty())
    std::ofstream{options.json_file} << result.dump(2) << '\n';
  if (good(report))
    return 0;
  std::cerr << "caucus load: the run had errors or losses, see above\n";
  return 1;
}

void add_load_shape(CLI::App& load, load_options& into) {
  const auto count = CLI::Range(0, 1'000'000'000);
  load
    .add_option("--connections", into.connections,
                "Number of sessions (0: 32 to 1000, depending on the scenario)")
    ->check(count);
  load
    .add_option("--users", into.users,
                "day: number of people (0: 900). Otherwise the accounts that "
                "share the sessions; the node hashes a password for each (0: "
                "one for each session, at most 100; 16 for idle and storm)")
    ->check(count);
  load.add_option("--user-prefix", into.user_prefix,
                  "Names the accounts PREFIX-0, PREFIX-1, ... and uses those "
                  "that exist (default: a new prefix)");
  load
    .add_option("--members", into.members,
                "Sessions in each group (0: 100 for fanout, 8 for groups)")
    ->check(count);
  load
    .add_option("--depth", into.depth,
                "history: how many messages to write before the reading begins")
    ->check(CLI::Range(1, 10'000'000));
  load.add_option(
    "--conv", into.conv,
    "history: id of a conversation to read instead of a new one. It has "
    "--depth messages, and its members have the --user-prefix");
  load
    .add_option("--window", into.window,
                "Unanswered messages of all sessions together (0 without "
                "--rate: 256 for send, 64 for others)")
    ->check(count);
  load
    .add_option(
      "--rate", into.rate,
      "Messages per second of all sessions together, instead of --window. The "
      "latency counts from the time when a message was due")
    ->check(CLI::Range(0.0, 1e9));
  load.add_option("--seconds", into.seconds, "How long to measure")
    ->check(CLI::Range(0.1, 3600.0));
}

void add_day_options(CLI::App& load, load_options& into) {
  load
    .add_option("--key", into.key,
                "Key of a service, from `caucus admin key add`, that makes the "
                "accounts without passwords. day needs it")
    ->envname("CAUCUS_KEY");
  load
    .add_option("--speed", into.speed,
                "day: people act this many times as fast")
    ->check(CLI::Range(0.01, 1000.0));
  // Hidden: it is for the test that compares the day with the real page.
  load.add_flag("--scripted", into.scripted)->group("");
}

} // namespace

const scenario_traits& traits_of(scenario workload) noexcept {
  // In the order of the enum: name, unit, connections, users, members, window.
  static constexpr scenario_traits all[]{
    {"send", "send", 32, 100, 0, 256},
    {"fanout", "delivery", 100, 100, 100, 64},
    {"groups", "delivery", 400, 100, 8, 64},
    {"idle", "session and second", 1000, 16, 0, 0},
    {"storm", "session that came back", 1000, 16, 0, 0},
    {"history", "page", 32, 100, connections_max, 64}, // one group for all
    {"day", "person and second", 0, 900, 0, 0}};
  return all[static_cast<std::size_t>(workload)];
}

std::string complete(load_options& options) {
  for (const auto& url : options.urls) {
    const auto target = parse_url(url);
    if (!target || target->tls)
      return "--url must be ws://HOST:PORT";
    if (!options.allow_remote && is_exposed(*target))
      return "the target is another machine; allow that with --allow-remote";
  }
  if (options.workload == scenario::day)
    return complete_day(options);
  const auto& traits = traits_of(options.workload);
  if (options.connections == 0)
    options.connections = traits.connections;
  if (options.connections > connections_max)
    return "--connections may be at most " + std::to_string(connections_max);
  if (options.users == 0)
    options.users = traits.users_max;
  options.users = std::min(options.users, options.connections);
  const auto silent
    = options.workload == scenario::idle || options.workload == scenario::storm;
  if (options.read_back && (silent || options.workload == scenario::history))
    return "only scenarios that measure sending take --read-back";
  return silent ? "" : complete_talk(options);
}

runner add_load(CLI::App& app) {
  const auto options = std::make_shared<load_options>();
  auto& into = *options;
  auto& load = *app.add_subcommand(
    "load", "Loads a node through WebSockets and measures it");
  load
    .add_option("--url", into.urls,
                "ws://HOST:PORT of a node; repeat it to spread the sessions")
    ->capture_default_str();
  std::map<std::string, scenario> scenarios;
  for (auto each :
       {scenario::send, scenario::fanout, scenario::groups, scenario::idle,
        scenario::storm, scenario::history, scenario::day})
    scenarios.emplace(traits_of(each).name, each);
  add_choice(
    load, "--scenario", into.workload, scenarios,
    "send: pairs talk; fanout: a few large groups; groups: many small groups; "
    "idle: sessions only answer pings; storm: all sessions reconnect at once; "
    "history: sessions read pages at random positions; day: people use the "
    "page");
  add_load_shape(load, into);
  add_day_options(load, into);
  load.add_flag("--marks", into.marks,
                "Receivers confirm each message: one more "
                "command for each delivery");
  load.add_flag("--read-back", into.read_back,
                "Read all messages after the run, and check that each "
                "acknowledged one is there exactly once");
  load
    .add_option("--server-pid", into.server,
                "Measure CPU and memory of this process; can be repeated")
    ->check(CLI::Range(1, std::numeric_limits<int>::max()));
  load.add_option("--json", into.json_file,
                  "Write all figures to this file, for scripts");
  load.add_flag("--allow-remote", into.allow_remote,
                "Allow a target that is not this machine");
  return [options] { return run_and_report(*options); };
}

} // namespace caucus::cli
