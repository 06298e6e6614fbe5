// Queues frames (events for clients) in order, while this node looks up which
// other nodes subscribe to them.
#pragma once

#include "cluster/pubsub/pubsub_node.hpp"
#include "model/limits/pubsub.hpp"

#include <deque>
#include <functional>
#include <utility>

namespace caucus::cluster {

/// Sends each frame (an event for clients) to the subscribed nodes. Frames from
/// one source are sent in order, and never block other sources. A frame is
/// never dropped: if its subscriber lookup times out, it is broadcast to all
/// peers.
template <class Frame>
class held_frames {
public:
  /// A caller-chosen id for a producer of events. Each producer's events are
  /// sent in order.
  using source_id = std::uint64_t;
  using send_function = std::function<void(node_id, const Frame&)>;

  held_frames(pubsub_node& node, send_function send)
    : node_(node), send_(std::move(send)) {}

  void publish(source_id source, audience receivers, Frame frame, mono_ms now) {
    // Start the subscriber lookup even if this event must queue behind earlier
    // ones, so that their lookups run concurrently.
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

  /// Sends the events that waited for this subscriber lookup. Call it for each
  /// id in `pubsub_node::effects::finished`.
  void on_finished(std::uint64_t lookup) {
    if (const auto woken = waiting_.extract(lookup))
      for (const auto source : woken.mapped())
        release(source, std::nullopt);
  }

  /// Sends the queued events that have waited for limits::lookup_timeout, even
  /// if their subscribers are still unknown.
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

  /// Sends the source's queued events whose subscribers are known. Other events
  /// are broadcast if they were queued at or before the time `overdue`.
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
  std::unordered_map<source_id, std::deque<held>> queues_;  // no empty queues
  std::map<std::uint64_t, std::vector<source_id>> waiting_; // by lookup
  std::size_t size_ = 0;
};

} // namespace caucus::cluster
