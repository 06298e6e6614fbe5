// Measures a cluster link's round-trip time with its heartbeats.
#pragma once

#include "cluster/link_latency.hpp"
#include "model/limits/links.hpp"
#include "model/time.hpp"
#include "support/recent_samples.hpp"

#include <optional>
#include <utility>

namespace caucus::cluster {

/// Heartbeats also wait for the CPU and behind other data. So that neither
/// counts as a slow network, no sample is taken while either end is congested,
/// or for limits::link_overload_time after its timer was late.
class round_trip_meter {
public:
  explicit round_trip_meter(mono_us now) noexcept : ticked_at_(now) {}

  /// Call this every limits::link_ping_interval, also while the link is down.
  void tick(mono_us now) noexcept {
    if (is_late(ticked_at_, now)) {
      overloaded_until_ = now + in_us(limits::link_overload_time);
      calm_since_.reset();
    }
    ticked_at_ = now;
  }

  /// Call this for each new connection: the peer may have restarted.
  void restart() noexcept {
    unechoed_us_ = 0;
    calm_since_.reset();
  }

  /// Returns the `echo_us` of a heartbeat that is sent now. Each timestamp is
  /// echoed once, so that a pause spoils one sample and not several.
  [[nodiscard]] mono_us take_echo(bool is_congested, mono_us now) noexcept {
    const auto sent = std::exchange(unechoed_us_, 0);
    return sent == 0 || is_congested || is_overloaded(now)
             ? 0
             : sent + (now - received_at_);
  }

  void receive(const ping_timing& ping, bool is_congested, mono_us now) {
    if (is_late(std::exchange(received_at_, now), now))
      calm_since_.reset();
    unechoed_us_ = ping.sent_us;
    if (ping.echo_us == 0 || is_congested || is_overloaded(now)) {
      ++skipped_;
      return;
    }
    skipped_ = 0;
    const auto sample = std::max<mono_us>(now - ping.echo_us, 1);
    if (samples_.size() == limits::link_round_trip_samples)
      samples_.erase(samples_.begin());
    samples_.push_back(sample);
    if (sample >= in_us(limits::link_calm_round_trip))
      calm_since_.reset();
    else if (!calm_since_)
      calm_since_ = now;
  }

  /// The median of the recent samples, in microseconds. 0 before the first.
  /// While sampling is suspended, it is their minimum: the last few may have
  /// been taken after an overload began, but before it was noticed.
  [[nodiscard]] std::int64_t round_trip_us() const {
    return skipped_ >= limits::link_pings_missed && !samples_.empty()
             ? std::ranges::min(samples_)
             : median_of(samples_);
  }

  /// Whether the link has been so fast and regular that a short silence means
  /// a hung peer. Never true on a wide-area link or an overloaded machine.
  [[nodiscard]] bool is_calm(mono_us now) const noexcept {
    return calm_since_ && now - *calm_since_ >= in_us(limits::link_calm_time)
           && !is_overloaded(now);
  }

private:
  /// Whether an event that repeats with each heartbeat is overdue.
  [[nodiscard]] static bool is_late(mono_us previous, mono_us now) noexcept {
    return now - previous
           > in_us(limits::link_ping_interval + limits::link_timer_late);
  }

  [[nodiscard]] bool is_overloaded(mono_us now) const noexcept {
    return now < overloaded_until_ || is_late(ticked_at_, now);
  }

  mono_us ticked_at_;
  mono_us overloaded_until_ = 0;
  mono_us received_at_ = 0;
  mono_us unechoed_us_ = 0; // on the peer's clock
  std::optional<mono_us> calm_since_;
  std::vector<std::int64_t> samples_; // oldest first
  std::uint64_t skipped_ = 0;         // heartbeats since the last sample
};

} // namespace caucus::cluster
