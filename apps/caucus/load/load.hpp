// The options of `caucus load`.
#pragma once

#include "support/expected.hpp"

#include <cstddef>
#include <cstdint>
#include <string>
#include <vector>

namespace caucus::cli {

enum class scenario : std::uint8_t {
  /// Pairs of clients exchange messages. Measures latency and throughput.
  send,
  /// In each group chat, up to four clients send messages, and all receive
  /// them.
  fanout,
  /// Like `fanout`, but with many small groups.
  groups,
  /// Clients only respond to pings. Measures memory and CPU per connection.
  idle,
  /// All clients repeatedly disconnect and reconnect at once.
  storm,
  /// Clients read history pages at random positions in a long conversation.
  history,
  /// Simulates web client users, at the rates in day/habits.hpp.
  day,
};

/// The properties of a scenario. The numbers are defaults for `load_options`.
struct scenario_traits {
  const char* name;
  const char* unit; // the report shows CPU time per this unit of work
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
  std::size_t members = 0; // connections per group
  // The number of messages that the `history` scenario writes beforehand.
  std::size_t depth = 10'000;
  std::size_t window = 0; // total messages in flight
  double rate = 0;        // total messages per second; 0: use `window`
  double seconds = 10;
  double warm_up_seconds = 0;
  std::size_t history = 0;   // day: extra stored messages per online user
  std::string push_url{};    // day: empty means no offline users and no pushes
  bool edits = false;        // day: users edit some of their messages
  double speed = 1;          // day: speed-up factor
  std::string key{};         // API key that creates the users
  std::string user_prefix{}; // account name prefix; random if empty
  std::vector<int> server{}; // pids of the node; empty: do not measure it
  // For the `history` scenario: an existing conversation with `depth` messages.
  std::string conv{};
  std::string json_file{}; // empty: write no file
  bool marks = false;      // receivers send `mark.delivered`
  bool read_back = false;  // read all messages after the run and count them
  bool scripted = false;   // day: read user actions from stdin
  bool allow_remote = false;
};

/// Fills in the defaults of the scenario and validates the options.
expected<void> complete(load_options& options);

} // namespace caucus::cli
