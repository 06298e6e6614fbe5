// Simulated time. Everything that happens in a run is an event of this loop.
#pragma once

#include "tests/simulator/world.hpp"

namespace caucus::simulator {

using action = std::function<void()>;

enum class trace_level {
  none,
  events, // faults, log lines, client frames and HTTP requests
  actors, // also every actor message
};

struct event_owner;

struct event {
  micros time;
  std::uint64_t number; // events of equal time run in the order of creation
  event_owner* owner;
  action run;
};

/// A process, whose events wait while it is paused and are dropped once it is
/// dead.
struct event_owner {
  std::string name;
  bool is_paused = false;
  bool is_dead = false;
  std::vector<event> overdue{};
};

class event_loop {
public:
  event_loop(std::uint64_t seed, trace_level level)
    : random_(seed), level_(level) {}

  [[nodiscard]] micros now() const { return now_; }
  [[nodiscard]] std::int64_t unix_time_ms() const {
    return 1'800'000'000'000 + now_ / millisecond;
  }
  random_source& random() { return random_; }

  void after(micros delay, action run, event_owner* owner = nullptr);
  void resume(event_owner& owner);
  void run_for(micros duration);

  [[nodiscard]] bool traces(trace_level level) const { return level_ >= level; }
  /// Prints the time, the running process, and the parts as one line.
  void trace(const auto&... parts) const {
    if (traces(trace_level::events))
      print((std::string{} += ... += parts));
  }
  [[noreturn]] void fail(std::string_view reason) const;

private:
  void print(const std::string& line) const;

  random_source random_;
  trace_level level_;
  micros now_ = 0;
  std::uint64_t created_ = 0;
  std::vector<event> events_; // a heap
  const event_owner* running_ = nullptr;
};

} // namespace caucus::simulator
