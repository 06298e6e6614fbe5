// The interface through which actors send frames.
#pragma once

#include "model/conversations/message.hpp"
#include "model/ids.hpp"
#include "net/protocol/close_code.hpp"

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <string>
#include <string_view>

namespace caucus::net {

class buffer_account;

/// What happens to a frame when the socket is slow.
enum class traffic : std::uint8_t {
  /// Replies and `goaway`: always queued. The client's own commands limit them.
  control = 0,
  /// Messages and other log entries. Beyond the byte credit, one `heads` event
  /// with the newest seq of each conversation replaces them.
  message = 1,
  /// Marks, typing and presence. Beyond the byte credit, only the newest frame
  /// of each topic is kept. A frame without a topic is dropped.
  ephemeral = 2,
  last = ephemeral,
};

/// One encoded frame for one client. All receivers share its bytes.
struct outgoing {
  shared_bytes frame;
  traffic kind = traffic::control;
  conv_id conv;    // empty: a reply, a session's own event, or presence
  message_seq seq; // traffic::message only
  /// With traffic::ephemeral, a frame replaces waiting ones with the same topic
  /// (`topic_of`). 0: no other frame can replace this one. With
  /// traffic::message, it is 0 or `membership_topic`.
  std::uint64_t topic = 0;
};

/// Marks `conv.added` and `conv.removed`, which are queued beyond the byte
/// credit. It is no value of `traffic`, because frames also go to 1.0.0's
/// nodes.
inline constexpr std::uint64_t membership_topic = 2;

/// The topic of an ephemeral frame, e.g. one user's typing in one conversation.
/// Never 0.
[[nodiscard]] inline std::uint64_t
topic_of(std::string_view kind, std::string_view about, std::string_view user) {
  std::string name{kind};
  name.append(1, '\n').append(about).append(1, '\n').append(user);
  return stable_hash(name) | 1;
}

/// The write side of one client's socket.
///
/// Thread: only the I/O thread that owns the socket. Frames leave in the order
/// of `push`. The thread first handles every event that is ready. Then it sends
/// the waiting frames of each socket together (`write_queue::take`).
class frame_sink {
public:
  virtual ~frame_sink() = default;

  /// Queues a frame. `traffic` says what happens beyond
  /// `limits::write_queue_bytes_max`. Does nothing after `close`.
  virtual void push(const outgoing& outgoing) = 0;

  /// Sends the queued frames and a close frame, and then ends the session. In
  /// any case, a call of `session_events::on_closed` follows.
  virtual void close(close_code code) = 0;

  /// Call this when a token was accepted that expires after `left`. Then the
  /// session closes with `close_code::unauthorized`, unless a newer token came.
  /// Without any call it closes with `hello_timeout` after that limit.
  virtual void identified(std::chrono::milliseconds left) = 0;

  /// Charges the connection's buffers to this user instead of its IP prefix.
  /// Returns the user's account, or null if no budget applies.
  virtual std::shared_ptr<buffer_account> charge_user(const user_id&) {
    return nullptr;
  }

  /// Makes the client's site pay for input that its user has not paid for.
  virtual void charge_ip_prefix(std::size_t /*bytes*/) {}

  /// Stops reading once `session_events::on_message` was called `messages`
  /// times in all. A read that has begun goes on. At first there is no limit.
  virtual void set_read_limit(std::uint64_t /*messages*/) {}

  /// False: the session ends after its commands, and waits for no event.
  [[nodiscard]] virtual bool wants_events() const noexcept { return true; }

  /// The number of bytes that wait for the socket.
  [[nodiscard]] virtual std::size_t waiting_bytes() const noexcept = 0;

  /// The client's `address_key`, also behind a trusted proxy. 0: unknown.
  [[nodiscard]] std::uint64_t address() const noexcept { return address_; }
  void set_address(std::uint64_t address) noexcept { address_ = address; }

private:
  std::uint64_t address_ = 0;
};

} // namespace caucus::net
