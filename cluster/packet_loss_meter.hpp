// Decides from TCP's counters whether a cluster link loses packets.
#pragma once

#include "model/limits/links.hpp"

#include <bitset>
#include <cstdint>

namespace caucus::cluster {

/// The kernel counts these, so unlike round trips they do not depend on how
/// busy either machine is. They cover only what this node sends.
class packet_loss_meter {
public:
  /// Takes the totals of the current TCP connection, in segments.
  void observe(std::uint32_t delivered, std::uint32_t lost) noexcept {
    if (delivered < delivered_) // a new connection
      delivered_ = lost_ = 0;
    const auto sample_delivered = delivered - delivered_;
    if (sample_delivered < limits::link_loss_sample_segments)
      return;
    // A retransmission that turns out to be needless lowers the total again.
    const auto sample_lost = lost > lost_ ? lost - lost_ : 0;
    samples_ <<= 1;
    samples_[0] = sample_lost > 1
                  && std::uint64_t{100} * sample_lost
                       >= limits::link_loss_percent * sample_delivered;
    delivered_ = delivered;
    lost_ = lost;
  }

  /// One bad sample is not enough, because a short partition causes one.
  [[nodiscard]] bool is_lossy() const noexcept {
    return samples_.count() > samples_.size() / 2;
  }

private:
  std::uint32_t delivered_ = 0; // at the end of the last sample
  std::uint32_t lost_ = 0;
  std::bitset<limits::link_loss_samples> samples_;
};

} // namespace caucus::cluster
