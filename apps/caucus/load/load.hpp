// The options of `caucus load`.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <vector>

namespace caucus::cli {

enum class scenario : std::uint8_t {
  /// Pairs of sessions send to each other. Measures latency and throughput.
  send,
  /// Up to four sessions of each group send, and all receive.
  fanout,
  /// Like `fanout`, but with many small groups.
  groups,
  /// Sessions only answer pings. Measures memory and CPU for each session.
  idle,
  /// All sessions are closed at once and reconnect, again and again.
  storm,
  /// Sessions read pages at random positions of a long conversation.
  history,
  /// People use the page, at the rates of day/habits.hpp.
  day,
};

/// The properties of a scenario. The numbers are defaults for `load_options`.
struct scenario_traits {
  const char* name;
  const char* unit; // what the report divides the CPU time by
  std::size_t connections;
  std::size_t users_max;
  std::size_t members; // 0: no groups
  std::size_t window;
};

[[nodiscard]] const scenario_traits& traits_of(scenario workload) noexcept;

/// For numbers, 0 means the default of the scenario; `complete` fills it in.
struct load_options {
  std::vector<std::string> urls{"ws://127.0.0.1:8080"};
  scenario workload = scenario::send;
  std::size_t connections = 0;
  std::size_t users = 0;
  std::size_t members = 0;    // sessions in each group
  std::size_t depth = 10'000; // history: messages to write first
  std::size_t window = 0;     // unanswered sends, all sessions together
  double rate = 0;            // sends per second, all together; 0: use `window`
  double seconds = 10;
  double speed = 1;          // day: people act this many times as fast
  std::string key{};         // day: of the service that creates the people
  std::string user_prefix{}; // of account names; empty: a random one
  std::vector<int> server{}; // pids of the node; empty: do not measure it
  std::string conv{};        // history: a conversation with `depth` messages
  std::string json_file{};   // empty: write no file
  bool marks = false;        // receivers send `mark.delivered`
  bool read_back = false;    // read all messages after the run and count them
  bool scripted = false;     // day: standard input says what people do
  bool allow_remote = false;
};

/// Fills in the defaults of the scenario and checks the options. Returns what
/// is wrong, or an empty string.
[[nodiscard]] std::string complete(load_options& options);

} // namespace caucus::cli
