// Finds the open messages whose writers have gone silent.
#pragma once

#include "storage/rocks/state_store.hpp"

#include <map>

namespace caucus {

/// Watches whether the counts of appends in one shard move. It compares no
/// clocks of different nodes, and after a restart each writer gets the whole
/// time again. Plain class.
class stream_timeouts {
public:
  /// Returns the messages that have had no append for `silence`. If one stays
  /// open, it is returned again after the same time.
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
  std::string after_;                    // where the watched page begins
  std::optional<mono_ms> page_since_;
};

} // namespace caucus
