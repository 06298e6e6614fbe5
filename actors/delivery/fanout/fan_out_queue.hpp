// The frames that wait for one I/O thread, and whose turn it is.
#pragma once

#include "actors/messages/client_messages.hpp"
#include "model/limits/overload.hpp"
#include "model/time.hpp"

#include <algorithm>
#include <deque>
#include <map>
#include <unordered_map>
#include <utility>

namespace caucus {

/// The bytes that a waiting frame keeps alive.
[[nodiscard]] std::size_t memory_of(const fan_out& frame);

/// Each conversation has a queue, and all get the same number of deliveries. So
/// a frame for 3,000 sessions costs as much as 1,500 frames for a pair, and a
/// conversation that was quiet comes first. This is start-time fair queuing
/// (Goyal, Vin and Cheng, SIGCOMM 1996). Plain class.
class fan_out_queue {
public:
  struct waiting_frame {
    fan_out frame;
    mono_ms since = 0;
  };

  /// False: the queue was full, and has dropped frames that no `heads` event
  /// replaces. Then the sessions must sync.
  [[nodiscard]] bool push(fan_out frame, mono_ms now);

  /// Calls `deliver(waiting_frame)` for up to limits::fan_out_quantum frames of
  /// the next conversation. It returns the number of the frame's deliveries.
  /// The queue must not be empty.
  template <class F>
  void serve_next(F deliver) {
    auto turn = turns_.extract(turns_.begin());
    auto& own = *turn.mapped();
    virtual_time_ = turn.key().start;
    // A new flow goes before all others, so it gets only one frame.
    auto left = std::exchange(own.is_new, false) ? 1 : own.next_quantum();
    for (; left > 0; --left) {
      turn.key().start += deliver(own.frames.front());
      ++own.served;
      pop(own);
    }
    if (own.frames.empty())
      flows_.erase(conv_id{own.conv});
    else
      turns_.insert(std::move(turn));
  }

  /// The conversations that make frames faster than they are served.
  [[nodiscard]] std::vector<slow_down> take_reports(mono_ms now);

  [[nodiscard]] bool empty() const noexcept { return flows_.empty(); }
  [[nodiscard]] std::size_t bytes() const noexcept { return bytes_; }

private:
  struct flow {
    conv_id conv;
    mono_ms measured_from = 0;
    std::size_t served = 0; // frames since then
    std::size_t bytes = 0;
    std::deque<waiting_frame> frames{}; // never empty
    bool is_new = true;

    [[nodiscard]] std::size_t next_quantum() const noexcept {
      return std::min(frames.size(), limits::fan_out_quantum);
    }
  };

  struct rank {
    /// The deliveries that a flow has had, counted from `virtual_time_` at its
    /// first frame.
    std::uint64_t start = 0;
    /// All new flows have the same `start`. The smallest goes first, so that a
    /// pair does not wait for thousands of rooms.
    std::size_t users = 0;

    auto operator<=>(const rank&) const = default;
  };

  void add(flow& to, waiting_frame next);
  void pop(flow& from);
  bool replace_by_heads(flow& longest);

  std::unordered_map<conv_id, flow> flows_;
  std::multimap<rank, flow*> turns_;
  std::uint64_t virtual_time_ = 0;
  std::size_t bytes_ = 0;
};

/// How many deliveries a relay may still start before the connections and the
/// sockets have their turn. Follows the speed of the machine. Plain class.
class turn_budget {
public:
  [[nodiscard]] bool is_spent() const noexcept { return spent_ >= size_; }
  void spend(std::size_t deliveries) noexcept { spent_ += deliveries; }

  /// Call this when the queue has used the whole turn, so that its time tells
  /// how fast the thread is.
  void measure() noexcept { is_measured_ = true; }

  void begin_turn(mono_ms now) noexcept {
    const auto took = std::max<mono_ms>(now - std::exchange(began_, now), 1);
    const auto fits = spent_ * std::size_t{in_ms(limits::fan_out_turn_time)}
                      / static_cast<std::size_t>(took);
    if (std::exchange(is_measured_, false))
      size_
        = std::clamp((size_ + std::min(fits, 3 * size_)) / 2,
                     limits::turn_deliveries_min, limits::turn_deliveries_max);
    spent_ = 0;
  }

private:
  std::size_t size_ = limits::turn_deliveries_min;
  std::size_t spent_ = 0;
  mono_ms began_ = 0;
  bool is_measured_ = false;
};

} // namespace caucus
