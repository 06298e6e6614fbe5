// Keeps frames in order while their route is being looked up.
#pragma once

#include "cluster/pubsub/pubsub_node.hpp"
#include "model/limits/pubsub.hpp"

#include <deque>
#include <functional>
#include <utility>

namespace caucus::cluster {

/// Sends each frame to the peers that want it. The frames of one source leave
/// in their order, and other sources do not wait for them. A frame is never
/// dropped: if its route stays unknown, it goes to all peers. Plain class.
template <class Frame>
class held_frames {
public:
  /// The caller's number for whoever has made a frame.
  using source_id = std::uint64_t;
  using send_function = std::function<void(node_id, const Frame&)>;

  held_frames(pubsub_node& node, send_function send)
    : node_(node), send_(std::move(send)) {}

  void publish(source_id source, audience receivers, Frame frame, mono_ms now) {
    // Also behind other frames, so that all their lookups run at once.
    const auto found = node_.find_route(receivers);
    const bool is_first = !queues_.contains(source);
    if (is_first && found.lookup == 0)
      return send_to(found.nodes, frame);
    queues_[source].push_back({std::move(receivers), std::move(frame), now});
    if (is_first)
      waiting_[found.lookup].push_back(source);
    if (++size_ > limits::held_frames_max)
      release(source, now);
  }

  /// Call this for each lookup in `pubsub_node::effects::finished`.
  void on_finished(std::uint64_t lookup) {
    if (const auto woken = waiting_.extract(lookup))
      for (const auto source : woken.mapped())
        release(source, std::nullopt);
  }

  /// Sends the frames that have waited for limits::lookup_timeout.
  void expire(mono_ms now) {
    const auto overdue = now - in_ms(limits::lookup_timeout);
    std::vector<source_id> late;
    for (const auto& [source, queue] : queues_)
      if (queue.front().since <= overdue)
        late.push_back(source);
    for (const auto source : late)
      release(source, overdue);
  }

  [[nodiscard]] std::size_t size() const noexcept { return size_; }

private:
  struct held {
    audience receivers;
    Frame frame;
    mono_ms since = 0;
  };

  /// Sends the frames whose route is known, and those from `overdue` or before.
  void release(source_id source, std::optional<mono_ms> overdue) {
    const auto i = queues_.find(source);
    if (i == queues_.end())
      return;
    for (auto& queue = i->second; !queue.empty(); queue.pop_front(), --size_) {
      const auto& next = queue.front();
      const auto found = node_.find_route(next.receivers);
      if (found.lookup == 0)
        send_to(found.nodes, next.frame);
      else if (overdue && next.since <= *overdue)
        send_to(node_.peers(), next.frame);
      else
        return waiting_[found.lookup].push_back(source);
    }
    queues_.erase(i);
  }

  void send_to(const auto& nodes, const Frame& frame) {
    for (const auto node : nodes)
      send_(node, frame);
  }

  pubsub_node& node_;
  send_function send_;
  std::unordered_map<source_id, std::deque<held>> queues_;  // none is empty
  std::map<std::uint64_t, std::vector<source_id>> waiting_; // by lookup
  std::size_t size_ = 0;
};

} // namespace caucus::cluster
