// The frames that wait for one socket, and the message that carries them.
#pragma once

#include "model/conversations/message.hpp"
#include "model/ids.hpp"
#include "net/session/frame_sink.hpp"

#include <cstddef>
#include <memory>
#include <string>
#include <string_view>
#include <unordered_map>
#include <utility>
#include <vector>

namespace caucus::net {

/// The frames that wait for one socket, in order, within its byte credit.
///
/// Frames beyond the credit are not queued, except control frames. Of messages
/// the queue then keeps only the newest seq of each conversation, and of
/// ephemeral frames only the newest one of each topic. This lasts until all
/// queued frames have been taken. Then one `heads` event names the newest
/// messages, the kept frames follow, and the credit counts again. So a client
/// always learns that it has missed messages. Frames with `membership_topic`
/// have a reserve beyond the credit.
///
/// Thread: only one. Allocates nothing while it is empty.
class write_queue {
public:
  enum class pushed {
    queued,
    /// An ephemeral frame beyond the credit was dropped: it has no topic, or
    /// there are `limits::write_queue_latest_max` topics already.
    dropped,
    /// An ephemeral frame beyond the credit was kept until a newer one comes.
    latest,
    /// A message beyond the credit: only its seq was kept.
    degraded,
    /// There are more heads than `limits::write_queue_heads_max`: close the
    /// session.
    overflow,
  };

  /// `is_throttled`: treats the credit as used up.
  pushed push(const outgoing& outgoing, bool is_throttled = false);

  /// Whether there is nothing to take.
  [[nodiscard]] bool empty() const noexcept {
    return next_ == frames_.size() && !late_;
  }

  /// Moves out the next frames, which leave in one write: one frame, or more up
  /// to `limits::coalesce_frames_max` frames and `limits::coalesce_bytes_max`
  /// bytes. They count as waiting until the caller calls `written`.
  void take(std::vector<shared_bytes>& into);

  /// Call this when the socket has taken the frames from the last `take`.
  void written() noexcept { taken_bytes_ = 0; }

  [[nodiscard]] std::size_t waiting_bytes() const noexcept {
    return queued_bytes_ + taken_bytes_;
  }

  /// An estimate that adds the overhead of frames and heads to `waiting_bytes`.
  [[nodiscard]] std::size_t memory_bytes() const noexcept {
    constexpr std::size_t bytes_per_item = 96;
    const auto kept = late_ ? late_->heads.size() + late_->latest.size() : 0;
    return waiting_bytes() + (frames_.size() - next_ + kept) * bytes_per_item;
  }

  [[nodiscard]] bool degraded() const noexcept { return late_ != nullptr; }

  /// Drops everything, because the session has ended.
  void clear() noexcept;

  /// Frees memory if nothing waits.
  void shrink() noexcept;

private:
  using topic_frame = std::pair<std::uint64_t, shared_bytes>;

  /// What the client gets after the queued frames.
  struct lateness {
    std::unordered_map<conv_id, message_seq> heads;
    std::vector<topic_frame> latest;
    std::size_t membership_bytes = 0;
  };

  pushed keep_head(const outgoing& outgoing);
  pushed keep_latest(const outgoing& outgoing);
  lateness& late();
  void catch_up(std::vector<shared_bytes>& into);

  std::vector<shared_bytes> frames_;
  std::size_t next_ = 0; // index of the first frame not taken yet
  std::size_t queued_bytes_ = 0;
  std::size_t taken_bytes_ = 0;
  std::unique_ptr<lateness> late_; // set while the credit is exceeded
};

/// Frames of this size or more are not copied for each receiver.
inline constexpr std::size_t large_frame_bytes = 8 * 1024;

/// Sets `pieces` to the bytes of the WebSocket message for `frames`: a single
/// frame as it is, several as one array. `cbor`: all frames are CBOR.
///
/// The pieces are views of `joined` and of large frames. Small frames are
/// copied to `joined`, because Asio passes at most 16 buffers to a `writev`
/// (asio/detail/consuming_buffers.hpp).
void join_frames(const std::vector<shared_bytes>& frames, bool cbor,
                 std::string& joined, std::vector<std::string_view>& pieces);

} // namespace caucus::net
