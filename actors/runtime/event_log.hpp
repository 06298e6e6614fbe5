// Operational logging for actors. Repeated events are merged into one line.
#pragma once

#include "model/time.hpp"

#include <cstdint>
#include <map>
#include <mutex>
#include <set>
#include <string>
#include <string_view>
#include <vector>

namespace caucus {

enum class log_level : std::uint8_t { info, warning, error };

/// What an event is about, such as shard 12. An empty `kind` means no subject.
struct event_subject {
  std::string_view kind{};
  std::uint64_t number = 0;
};

/// Merges events with the same name into one log line that lists their
/// subjects. Each name is logged at most once per limits::event_repeat_min.
/// Thread safe.
class event_log {
public:
  struct line {
    log_level level;
    std::string text; // msg=leader_gained shards=0-12,40 reason="..."
  };

  /// `event` is a fixed name. `why` explains what happened and what to do about
  /// it; merged events keep only the last `why`. Never pass message content or
  /// tokens.
  void add(log_level level, std::string_view event, event_subject about = {},
           std::string_view why = {});

  /// Returns the lines that are due. An event is held for limits::event_gather,
  /// so that later events with the same name can be merged with it.
  [[nodiscard]] std::vector<line> take(mono_ms now);

  /// Returns all pending lines, for shutdown.
  [[nodiscard]] std::vector<line> take_all();

private:
  struct group {
    log_level level = log_level::info;
    std::string kind;
    std::set<std::uint64_t> numbers;
    std::string why;
    std::uint64_t times = 0;
    mono_ms due = 0; // 0 until `take` first sees this group
  };

  static line line_of(const std::string& event, const group& events);

  std::mutex mutex_;
  std::map<std::string, group, std::less<>> groups_;
};

} // namespace caucus
