// Finds streamed messages whose sender has stopped appending.
#pragma once

#include "storage/rocks/state_store.hpp"

#include <map>

namespace caucus {

/// Detects stalled streamed messages in one shard by watching their append
/// counters, so it never compares clocks across nodes. A restart resets every
/// stream's timeout.
class stream_timeouts {
public:
  /// Returns the streamed messages that have had no append for `silence` ms. A
  /// message that stays open is returned again after each further such period.
  [[nodiscard]] std::vector<storage::stream_item>
  find_silent(storage::state_store& store, shard_id shard, mono_ms silence,
              mono_ms now) {
    const auto page = store.streams(shard, after_, limits::watched_streams_max);
    std::vector<storage::stream_item> silent;
    const auto before = std::exchange(seen_, {});
    for (const auto& stream : page) {
      const auto known = before.find(stream.position);
      auto& last = seen_[stream.position] = {stream.appends, now};
      if (known == before.end() || known->second.appends != stream.appends)
        continue;
      if (now - known->second.since >= silence)
        silent.push_back(stream);
      else
        last.since = known->second.since;
    }
    page_since_ = page_since_.value_or(now);
    if (now - *page_since_ >= silence) {
      const bool is_last = page.size() < limits::watched_streams_max;
      after_ = is_last ? "" : page.back().position;
      page_since_.reset();
    }
    return silent;
  }

private:
  struct progress {
    std::uint64_t appends = 0;
    mono_ms since = 0;
  };

  std::map<std::string, progress> seen_; // by position
  std::string after_;                    // start of the scanned page
  std::optional<mono_ms> page_since_;
};

} // namespace caucus
