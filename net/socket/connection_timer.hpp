// Keepalive and timeout logic for a WebSocket connection. `ws_connection`
// performs the resulting actions.
#pragma once

#include "model/limits.hpp"
#include "model/time.hpp"

#include <algorithm>
#include <cstdint>

namespace caucus::net {

enum class timer_action : std::uint8_t {
  none,
  ping,
  /// Close the connection: the client did not authenticate with `hello` in
  /// time.
  hello_timeout,
  /// Close the connection: the client did not react to two pings.
  ping_timeout,
  /// Close the connection: the client's token has expired.
  token_expired,
  /// Abort the connection: the client has read nothing for too long.
  stalled,
  /// Abort the connection: the closing handshake timed out.
  close_timeout,
};

/// The timeouts of one connection. All times are monotonic milliseconds.
class connection_timer {
public:
  struct verdict {
    timer_action action = timer_action::none;
    /// When to check again.
    mono_ms next = 0;
  };

  static constexpr mono_ms jitter_max = 5000;

  /// `jitter` (0 to `jitter_max`) shortens the ping interval, so that
  /// connections that opened together are not pinged together.
  connection_timer(mono_ms now, mono_ms jitter) noexcept
    : opened_(now), heard_(now),
      interval_(static_cast<std::uint32_t>(
        in_ms(limits::ping_interval)
        - std::clamp<mono_ms>(jitter, 0, jitter_max))) {}

  /// Call this when any bytes arrive from the client.
  void heard(mono_ms now) noexcept { heard_ = now; }

  /// Call this when a token was accepted. It is valid until `expires`.
  void identified(mono_ms expires) noexcept { expires_ = expires; }

  /// Call these when a write starts and when it ends.
  void write_started(mono_ms now) noexcept {
    writing_ = true;
    sampled_ = false;
    progress_ = now;
  }
  void write_ended() noexcept { writing_ = false; }

  /// Suspends the ping timeout while the node has paused reading.
  void paused(bool value) noexcept { paused_ = value; }

  /// Call this when the node starts to close the connection.
  void close_started(mono_ms now) noexcept {
    is_closing_ = true;
    closing_ = now;
  }

  [[nodiscard]] mono_ms opened() const noexcept { return opened_; }
  [[nodiscard]] bool is_identified() const noexcept { return expires_ != 0; }
  [[nodiscard]] bool writing() const noexcept { return writing_; }

  /// Returns the action that is due. `taken` is the total number of bytes that
  /// the client has acknowledged. During a write, growth of `taken` replaces
  /// pings as the liveness check, because a slow client would receive a ping
  /// too late.
  [[nodiscard]] verdict check(mono_ms now, std::uint64_t taken) noexcept {
    if (is_closing_) {
      const auto end = closing_ + close_ms;
      return {now >= end ? timer_action::close_timeout : timer_action::none,
              end};
    }
    const bool identified = is_identified();
    const auto end
      = identified ? expires_ : opened_ + in_ms(limits::hello_timeout);
    if (now >= end)
      return {identified ? timer_action::token_expired
                         : timer_action::hello_timeout,
              now + close_ms};
    auto life = writing_ ? check_write(now, taken) : check_life(now);
    life.next = std::min(life.next, end);
    return life;
  }

private:
  static constexpr mono_ms close_ms = in_ms(limits::close_timeout);

  verdict check_write(mono_ms now, std::uint64_t taken) noexcept {
    constexpr auto stalled_ms = in_ms(limits::stalled_reader_timeout);
    if (sampled_ && taken != taken_)
      progress_ = now;
    sampled_ = true;
    taken_ = taken;
    if (now >= progress_ + stalled_ms)
      return {timer_action::stalled, now + close_ms};
    heard_ = now; // postpone the ping: it would queue behind pending output
    return {timer_action::none, now + stalled_ms / 8};
  }

  verdict check_life(mono_ms now) noexcept {
    constexpr std::uint8_t misses_max = 2;
    if (paused_) {
      heard_ = now;
      return {timer_action::none, now + interval_};
    }
    if (heard_ >= pinged_)
      missed_pings_ = 0;
    const auto due = std::max(heard_, pinged_) + interval_;
    if (now < due)
      return {timer_action::none, due};
    if (missed_pings_ == misses_max)
      return {timer_action::ping_timeout, now + close_ms};
    ++missed_pings_;
    pinged_ = now;
    return {timer_action::ping, now + interval_};
  }

  mono_ms opened_;
  mono_ms heard_;
  mono_ms pinged_ = 0;
  mono_ms progress_ = 0; // when the client last received bytes
  mono_ms closing_ = 0;
  mono_ms expires_ = 0; // 0: no `hello` yet
  std::uint64_t taken_ = 0;
  std::uint32_t interval_;
  std::uint8_t missed_pings_ = 0;
  bool writing_ = false;
  bool sampled_ = false; // whether `taken_` was sampled during this write
  bool paused_ = false;
  bool is_closing_ = false;
};

} // namespace caucus::net
