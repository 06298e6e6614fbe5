// Fair queuing of the client events (frames) that wait for delivery on one I/O
// thread.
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

/// Returns the memory that a queued frame retains, in bytes.
[[nodiscard]] std::size_t memory_of(const fan_out& frame);

/// Start-time fair queuing (Goyal, Vin and Cheng, SIGCOMM 1996). Each
/// conversation is a flow with its own queue, and all flows get an equal share
/// of deliveries. One frame for 3,000 connections therefore costs as much as
/// 1,500 frames for two, and a previously idle conversation is served first.
class fan_out_queue {
public:
  struct waiting_frame {
    fan_out frame;
    mono_ms since = 0;
  };

  /// Returns false if the queue overflowed and dropped events without replacing
  /// them with a `heads` event, which prompts their recipients to sync. All
  /// clients of this thread must then resync.
  [[nodiscard]] bool push(fan_out frame, mono_ms now);

  /// Calls `deliver(waiting_frame)` for up to limits::fan_out_quantum frames of
  /// the next conversation. `deliver` must return the number of deliveries
  /// made. The queue must not be empty.
  template <class F>
  void serve_next(F deliver) {
    auto turn = turns_.extract(turns_.begin());
    auto& own = *turn.mapped();
    virtual_time_ = turn.key().start;
    // A conversation with no earlier backlog is served ahead of the others, so
    // its first round is limited to one event.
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

  /// Returns a backpressure report for each conversation that produces events
  /// faster than they are delivered.
  [[nodiscard]] std::vector<slow_down> take_reports(mono_ms now);

  [[nodiscard]] bool empty() const noexcept { return flows_.empty(); }
  [[nodiscard]] std::size_t bytes() const noexcept { return bytes_; }

private:
  struct flow {
    conv_id conv;
    mono_ms measured_from = 0;
    std::size_t served = 0; // frames delivered since `measured_from`
    std::size_t bytes = 0;
    std::deque<waiting_frame> frames{}; // never empty
    bool is_new = true;

    [[nodiscard]] std::size_t next_quantum() const noexcept {
      return std::min(frames.size(), limits::fan_out_quantum);
    }
  };

  struct rank {
    /// The conversation's virtual start time for fair queuing: `virtual_time_`
    /// when its first event was queued, plus its deliveries since then.
    std::uint64_t start = 0;
    /// Tie-breaker among newly queued conversations, which have equal `start`.
    /// Fewer recipients go first, so a direct message does not wait behind
    /// thousands of groups.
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

/// Limits the events that a relay actor delivers in one uninterrupted run (a
/// turn), before it yields the I/O thread to connections and sockets. Adapts to
/// the machine's speed.
class turn_budget {
public:
  [[nodiscard]] bool is_spent() const noexcept { return spent_ >= size_; }
  void spend(std::size_t deliveries) noexcept { spent_ += deliveries; }

  /// Call this when queued events have used this turn's whole delivery budget.
  /// The next `begin_turn` then resizes the budget based on how long this turn
  /// took.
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
