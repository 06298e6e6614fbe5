// The per-connection send queue, with backpressure for slow clients.
#pragma once

#include "model/conversations/message.hpp"
#include "model/ids.hpp"
#include "net/connection/frame_sink.hpp"

#include <cstddef>
#include <memory>
#include <string>
#include <string_view>
#include <unordered_map>
#include <utility>
#include <vector>

namespace caucus::net {

/// A FIFO queue of one socket's outgoing frames, with a byte limit.
///
/// At the limit, the queue enters degraded mode. It still accepts control
/// frames, but keeps only the latest seq per conversation for messages, and the
/// newest frame per topic for ephemeral frames. Once drained, it sends a
/// `heads` event with those seqs, followed by the retained frames, and returns
/// to normal. A client can therefore always detect missed messages. Frames with
/// `membership_topic` have an extra allowance above the limit.
///
/// Not thread safe. Allocates nothing while empty.
class write_queue {
public:
  enum class pushed {
    queued,
    /// The queue is full, and the ephemeral frame was dropped: it has no
    /// coalescing key (topic), or would exceed `limits::write_queue_latest_max`
    /// topics.
    dropped,
    /// The queue is full. The ephemeral frame is held back, and replaces any
    /// older frame with the same coalescing key (topic).
    latest,
    /// The queue is full. Only the message's seq was recorded, so that the
    /// client can fetch the message later.
    degraded,
    /// More than `limits::write_queue_heads_max` conversations have missed
    /// messages. The caller must close the connection.
    overflow,
  };

  /// If `is_throttled`, the queue behaves as if it were full.
  pushed push(const outgoing& outgoing, bool is_throttled = false);

  /// Whether `take` would return no frames.
  [[nodiscard]] bool empty() const noexcept {
    return next_ == frames_.size() && !late_;
  }

  /// Dequeues the batch for one write: at least one frame, and otherwise up to
  /// `limits::coalesce_frames_max` frames and `limits::coalesce_bytes_max`
  /// bytes. The batch counts in `waiting_bytes` until `written` is called.
  void take(std::vector<shared_bytes>& into);

  /// Call this when the batch from the last `take` has been written.
  void written() noexcept { taken_bytes_ = 0; }

  [[nodiscard]] std::size_t waiting_bytes() const noexcept {
    return queued_bytes_ + taken_bytes_;
  }

  /// Estimated memory usage: `waiting_bytes` plus a per-item overhead.
  [[nodiscard]] std::size_t memory_bytes() const noexcept {
    constexpr std::size_t bytes_per_item = 96;
    const auto kept = late_ ? late_->heads.size() + late_->latest.size() : 0;
    return waiting_bytes() + (frames_.size() - next_ + kept) * bytes_per_item;
  }

  [[nodiscard]] bool degraded() const noexcept { return late_ != nullptr; }

  /// Discards all frames. Call when the connection closes.
  void clear() noexcept;

  /// Releases memory if the queue is empty.
  void shrink() noexcept;

private:
  using topic_frame = std::pair<std::uint64_t, shared_bytes>;

  /// State collected while the queue is full, and sent once the queue has
  /// drained.
  struct degraded_state {
    std::unordered_map<conv_id, message_seq> heads;
    std::vector<topic_frame> latest;
    std::size_t membership_bytes = 0;
  };

  pushed keep_head(const outgoing& outgoing);
  pushed keep_latest(const outgoing& outgoing);
  degraded_state& late();
  void catch_up(std::vector<shared_bytes>& into);

  std::vector<shared_bytes> frames_;
  std::size_t next_ = 0; // index of the first frame not taken yet
  std::size_t queued_bytes_ = 0;
  std::size_t taken_bytes_ = 0;
  std::unique_ptr<degraded_state> late_; // set in degraded mode
};

/// Frames of this size or more are not copied for each receiver.
inline constexpr std::size_t large_frame_bytes = 8 * 1024;

/// Builds one WebSocket message from `frames` as a list of `pieces`. Multiple
/// frames are wrapped in a JSON or CBOR array.
///
/// The pieces point into `joined` and into large frames. Small frames are
/// copied to `joined`, because Asio passes at most 16 buffers to `writev`
/// (asio/detail/consuming_buffers.hpp).
void join_frames(const std::vector<shared_bytes>& frames, bool cbor,
                 std::string& joined, std::vector<std::string_view>& pieces);

} // namespace caucus::net
