// What actors report to the operator. Repeated events become one log line.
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

/// What an event is about, such as shard 12. Empty `kind`: nothing numbered.
struct event_subject {
  std::string_view kind{};
  std::uint64_t number = 0;
};

/// All events of one name become one log line that lists their subjects. The
/// next line of that name follows limits::event_repeat_min later at the
/// earliest. Thread safe.
class event_log {
public:
  struct line {
    log_level level;
    std::string text; // msg=leader_gained shards=0-12,40 reason="..."
  };

  /// `event` is the event's fixed name. `why` says what happened and, if
  /// something is wrong, what to do. Of several, only the last one is logged.
  /// Never pass a message's body or a token.
  void add(log_level level, std::string_view event, event_subject about = {},
           std::string_view why = {});

  /// The lines that are due. An event waits for limits::event_gather, so that
  /// later events of the same name join its line.
  [[nodiscard]] std::vector<line> take(mono_ms now);

  /// All lines, at the end of the process.
  [[nodiscard]] std::vector<line> take_all();

private:
  struct group {
    log_level level = log_level::info;
    std::string kind;
    std::set<std::uint64_t> numbers;
    std::string why;
    std::uint64_t times = 0;
    mono_ms due = 0; // 0: `take` has not seen it yet
  };

  static line line_of(const std::string& event, const group& events);

  std::mutex mutex_;
  std::map<std::string, group, std::less<>> groups_;
};

} // namespace caucus
