// Batches a conversation's `msg.append` requests, which add text to streamed
// messages, into fewer Raft commands and events.
#pragma once

#include "model/frames/stream_ops.hpp"
#include "model/log/stream_commands.hpp"

#include <list>

namespace caucus {

/// One batch is in flight at a time, and appends that arrive meanwhile form the
/// next batch. No timer is needed, and batches grow with the load.
template <class Promise>
class append_queue {
public:
  struct batch {
    std::vector<text_append> appends;
    std::vector<Promise> promises; // one for each append
  };

  void add(text_append append, Promise promise) {
    if (waiting_.empty() || last_bytes_ >= limits::append_batch_bytes_max) {
      waiting_.emplace_back();
      last_bytes_ = 0;
    }
    last_bytes_ += sizeof append + append.text.size();
    waiting_.back().appends.push_back(std::move(append));
    waiting_.back().promises.push_back(std::move(promise));
  }

  [[nodiscard]] bool can_start() const noexcept {
    return !is_busy_ && !waiting_.empty();
  }

  /// Returns the next batch to propose. Call `finish` when its result arrives.
  [[nodiscard]] const std::vector<text_append>& start() {
    is_busy_ = true;
    proposed_ = std::move(waiting_.front());
    waiting_.pop_front();
    return proposed_.appends;
  }

  [[nodiscard]] batch finish() {
    is_busy_ = false;
    return std::move(proposed_);
  }

private:
  std::list<batch> waiting_;
  std::size_t last_bytes_ = 0; // the size of `waiting_.back()`
  batch proposed_;
  bool is_busy_ = false;
};

/// Returns one event per streamed message, containing only the newly added
/// text.
[[nodiscard]] inline std::vector<frame::appended_event>
make_appended_events(const conv_id& conv,
                     const std::vector<text_append>& appends,
                     const std::vector<stream_outcome>& outcomes) {
  std::vector<frame::appended_event> events;
  for (std::size_t i = 0; i < appends.size(); ++i) {
    const auto& append = appends[i];
    const auto added = outcomes.at(i).added;
    if (added == 0)
      continue;
    const auto repeated = append.text.size() - added;
    auto event
      = std::ranges::find(events, append.target, &frame::appended_event::seq);
    if (event == events.end())
      event = events.insert(
        event, {conv, append.target, append.offset + repeated, {}});
    event->text.append(append.text, repeated);
  }
  return events;
}

} // namespace caucus
