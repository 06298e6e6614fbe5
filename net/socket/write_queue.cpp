// Queues a socket's outgoing frames, and batches them into WebSocket messages.
#include "net/socket/write_queue.hpp"

#include "model/limits.hpp"
#include "net/protocol/frame_codec.hpp"
#include "support/encoding/cbor.hpp"

#include <algorithm>
#include <utility>

namespace caucus::net {

write_queue::pushed write_queue::push(const outgoing& outgoing,
                                      bool is_throttled) {
  auto size = outgoing.frame->size();
  if (outgoing.kind != traffic::control
      && (late_ || is_throttled
          || waiting_bytes() + size > limits::write_queue_bytes_max))
    return outgoing.kind == traffic::message ? keep_head(outgoing)
                                             : keep_latest(outgoing);
  frames_.push_back(outgoing.frame);
  queued_bytes_ += size;
  return pushed::queued;
}

write_queue::degraded_state& write_queue::late() {
  if (!late_)
    late_ = std::make_unique<degraded_state>();
  return *late_;
}

write_queue::pushed write_queue::keep_head(const outgoing& outgoing) {
  auto& heads = late().heads;
  auto& head = heads[outgoing.conv];
  head = std::max(head, outgoing.seq);
  // Send `conv.added` and `conv.removed` even though the queue is full.
  // Otherwise even a fast client could miss a membership change while a large
  // `sync` response fills its queue.
  if (outgoing.topic == membership_topic) {
    late_->membership_bytes += outgoing.frame->size();
    if (late_->membership_bytes <= limits::write_queue_membership_bytes)
      push({outgoing.frame, traffic::control, {}, {}});
  }
  return heads.size() > limits::write_queue_heads_max ? pushed::overflow
                                                      : pushed::degraded;
}

write_queue::pushed write_queue::keep_latest(const outgoing& outgoing) {
  if (outgoing.topic == 0)
    return pushed::dropped;
  auto& latest = late().latest;
  const auto i = std::ranges::find(latest, outgoing.topic, &topic_frame::first);
  if (i != latest.end())
    i->second = outgoing.frame;
  else if (latest.size() < limits::write_queue_latest_max)
    latest.emplace_back(outgoing.topic, outgoing.frame);
  else
    return pushed::dropped;
  return pushed::latest;
}

/// Called once a full queue has drained. Puts a `heads` event, with the latest
/// seq of each conversation that had messages dropped, into `into`. Then queues
/// the retained ephemeral frames, such as typing indicators.
void write_queue::catch_up(std::vector<shared_bytes>& into) {
  if (!late_->heads.empty()) {
    frame::heads_event event{{late_->heads.begin(), late_->heads.end()}};
    std::ranges::sort(event.heads);
    into.push_back(
      std::make_shared<const std::string>(encode_event(std::move(event))));
    taken_bytes_ += into.front()->size();
  }
  frames_.clear();
  next_ = 0;
  for (auto& [topic, frame] : late_->latest) {
    queued_bytes_ += frame->size();
    frames_.push_back(std::move(frame));
  }
  late_.reset();
}

void write_queue::take(std::vector<shared_bytes>& into) {
  into.clear();
  if (next_ == frames_.size() && late_) {
    catch_up(into);
    if (!into.empty())
      return;
  }
  std::size_t bytes = 0;
  while (next_ < frames_.size() && into.size() < limits::coalesce_frames_max) {
    auto size = frames_[next_]->size();
    if (!into.empty() && bytes + size > limits::coalesce_bytes_max)
      break;
    bytes += size;
    into.push_back(std::move(frames_[next_++]));
  }
  queued_bytes_ -= bytes;
  taken_bytes_ += bytes;
  if (next_ == frames_.size()) {
    frames_.clear();
    next_ = 0;
  } else if (next_ > frames_.size() / 2) {
    // Compact only once half of the frames are sent, for amortised constant
    // cost.
    frames_.erase(frames_.begin(),
                  frames_.begin() + static_cast<std::ptrdiff_t>(next_));
    next_ = 0;
  }
}

void write_queue::clear() noexcept {
  frames_.clear();
  next_ = queued_bytes_ = taken_bytes_ = 0;
  late_.reset();
  shrink();
}

void write_queue::shrink() noexcept {
  if (frames_.empty())
    std::vector<shared_bytes>{}.swap(frames_);
}

void join_frames(const std::vector<shared_bytes>& frames, bool cbor,
                 std::string& joined, std::vector<std::string_view>& pieces) {
  joined.clear();
  pieces.clear();
  if (frames.size() == 1) {
    pieces.emplace_back(*frames.front());
    return;
  }
  auto room = frames.size() + 1;
  for (const auto& frame : frames)
    if (frame->size() < large_frame_bytes)
      room += frame->size();
  joined.reserve(room); // reallocation would invalidate `pieces`
  std::size_t start = 0;
  const auto end_piece = [&] {
    if (joined.size() > start) // CBOR needs no separator between frames
      pieces.push_back(std::string_view{joined}.substr(start));
    start = joined.size();
  };
  if (cbor)
    append_cbor_array(joined, frames.size());
  for (const auto& frame : frames) {
    if (!cbor)
      joined.push_back(&frame == &frames.front() ? '[' : ',');
    if (frame->size() < large_frame_bytes) {
      joined.append(*frame);
    } else {
      end_piece();
      pieces.emplace_back(*frame);
    }
  }
  if (!cbor)
    joined.push_back(']');
  end_piece();
}

} // namespace caucus::net
