// Per-connection state of a cluster link: flow control, liveness and pending
// requests.
#pragma once

#include "model/limits.hpp"
#include "model/time.hpp"
#include "support/memory_pool.hpp"

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <deque>
#include <optional>
#include <unordered_map>
#include <utility>
#include <vector>

namespace caucus {

/// Tracks ordering, flow-control credit and liveness for one connection
/// (epoch). All times are monotonic.
///
/// Batches are numbered 1, 2, 3, ... in each direction. This detects loss and
/// duplication, so each item is delivered in order and at most once.
class link_connection {
public:
  link_connection(std::uint64_t epoch, mono_ms now,
                  std::size_t cache_percent = 100,
                  memory_pool_ptr memory = std::make_shared<memory_pool>())
    : epoch_(epoch), heard_(now),
      window_(limits::link_credit_bytes
              * std::clamp<std::size_t>(cache_percent,
                                        limits::link_credit_percent_min, 100)
              / 100),
      in_flight_(std::move(memory)) {}

  [[nodiscard]] std::uint64_t epoch() const noexcept { return epoch_; }

  // -- sending ---------------------------------------------------------------

  /// Records that a message of this size was added to the next batch.
  void add(std::size_t bytes) noexcept {
    gathered_ += bytes;
    ++items_;
  }

  /// Unacknowledged bytes, including those not sent yet.
  [[nodiscard]] std::size_t waiting_bytes() const noexcept {
    return in_flight_.bytes() + gathered_;
  }

  [[nodiscard]] bool has_credit() const noexcept {
    const auto& pool = in_flight_.pool();
    return waiting_bytes() < (pool.used < pool.size / 2
                                ? window_
                                : limits::link_credit_bytes_min);
  }

  /// Whether a heartbeat may wait noticeably behind other data.
  [[nodiscard]] bool is_congested() const noexcept {
    return waiting_bytes() >= limits::link_congested_bytes;
  }

  /// Whether the backlog is so large that the link must be reset.
  [[nodiscard]] bool overrun() const noexcept {
    if (const auto& pool = in_flight_.pool();
        pool.used > pool.size && waiting_bytes() > pool.size / pool.charges)
      return true;
    return waiting_bytes()
           > window_ + limits::link_bytes_hard - limits::link_credit_bytes;
  }

  [[nodiscard]] bool batch_full() const noexcept {
    return items_ >= limits::link_batch_items_max
           || gathered_ >= limits::link_batch_bytes_max;
  }

  /// Whether to send the current batch now. With many batches in flight, it is
  /// held until it is full or an acknowledgement arrives. Batches therefore
  /// grow under load, and add no latency otherwise.
  [[nodiscard]] bool batch_due() const noexcept {
    return batch_full()
           || (items_ != 0
               && sent_.size() < limits::link_batches_in_flight_max);
  }

  /// Closes the current batch, and returns its sequence number.
  [[nodiscard]] std::uint64_t next_batch() {
    sent_.push_back(gathered_);
    in_flight_.set(waiting_bytes());
    gathered_ = 0;
    items_ = 0;
    return ++last_sent_;
  }

  /// Records an acknowledgement up to `seq`. Returns false if `seq` was never
  /// sent.
  [[nodiscard]] bool taken(std::uint64_t seq) {
    if (seq > last_sent_)
      return false;
    for (; last_taken_ < seq; ++last_taken_) {
      in_flight_.set(in_flight_.bytes() - sent_.front());
      sent_.pop_front();
    }
    return true;
  }

  // -- receiving -------------------------------------------------------------

  /// Records a received batch. Returns false if it is out of sequence.
  [[nodiscard]] bool arrived(std::uint64_t seq,
                             std::size_t bytes = 0) noexcept {
    if (seq != last_arrived_ + 1)
      return false;
    last_arrived_ = seq;
    unconfirmed_bytes_ += bytes;
    return true;
  }

  /// Returns the batch number to acknowledge, if due. An acknowledgement costs
  /// as much as a small batch, so it is sent only often enough to keep the peer
  /// from stalling.
  [[nodiscard]] std::optional<std::uint64_t> ack() noexcept {
    if (last_arrived_ - last_confirmed_ < limits::link_batches_in_flight_max / 2
        && unconfirmed_bytes_ < limits::link_batch_bytes_max)
      return {};
    return ack_now();
  }

  /// Returns the batch number to acknowledge in an outgoing batch, where that
  /// is free, or 0 if there is nothing new.
  [[nodiscard]] std::uint64_t ack_now() noexcept {
    unconfirmed_bytes_ = 0;
    return std::exchange(last_confirmed_, last_arrived_) == last_arrived_
             ? 0
             : last_arrived_;
  }

  // -- liveness ---------------------------------------------------------------

  void heard(mono_ms now) noexcept { heard_ = now; }

  /// The time since the peer's last message.
  [[nodiscard]] mono_ms silence(mono_ms now) const noexcept {
    return now - heard_;
  }

  [[nodiscard]] bool dead(mono_ms now) const noexcept {
    return silence(now) >= in_ms(limits::link_timeout);
  }

private:
  std::uint64_t epoch_;
  mono_ms heard_;
  std::size_t window_; // in bytes
  std::size_t gathered_ = 0;
  std::size_t items_ = 0;
  pool_charge in_flight_;
  std::deque<std::size_t> sent_; // size of each unacknowledged batch
  std::uint64_t last_sent_ = 0;
  std::uint64_t last_taken_ = 0;
  std::uint64_t last_arrived_ = 0;
  std::uint64_t last_confirmed_ = 0;
  std::size_t unconfirmed_bytes_ = 0;
};

/// Distinguishes a peer or network failure from a pause of this process. Counts
/// ticks without traffic instead of elapsed time: after a local pause, the
/// peer's messages are still in the socket and must be read before the peer is
/// suspected. Not thread safe.
class link_pulse {
public:
  /// Call this every limits::link_ping_interval, when this side sends a ping.
  void tick(mono_ms now) noexcept {
    if (now - ticked_ > late)
      steady_since_ = now;
    ticked_ = now;
    ++missed_;
  }

  void heard() noexcept { missed_ = 0; }

  /// Whether the peer has missed enough pings to be suspected, although the
  /// link has not timed out. A third node may still reach the peer.
  [[nodiscard]] bool suspects_peer() const noexcept {
    return missed_ >= limits::link_pings_missed;
  }

  /// Whether this process has sent its recent pings on time. If so, pings that
  /// the peer missed indicate a network failure rather than a local pause.
  [[nodiscard]] bool steady(mono_ms now) const noexcept {
    return now - ticked_ <= late
           && now - steady_since_ >= limits::link_pings_missed * interval;
  }

private:
  static constexpr mono_ms interval = in_ms(limits::link_ping_interval);
  static constexpr mono_ms late = 2 * interval;

  std::uint32_t missed_ = 0;
  mono_ms ticked_ = 0;
  mono_ms steady_since_ = 0;
};

/// Tracks requests that await a response from the peer. Request numbers
/// increase within one connection, so all requests above the last sent number
/// are unsent.
template <class CancelToken>
class link_requests {
public:
  [[nodiscard]] bool full() const noexcept {
    return waiting_.size() >= limits::link_requests_max;
  }

  [[nodiscard]] std::size_t size() const noexcept { return waiting_.size(); }

  std::uint64_t add(CancelToken requester) {
    waiting_.emplace(++last_, std::move(requester));
    return last_;
  }

  /// Marks all requests added so far as sent.
  void all_sent() noexcept { sent_ = last_; }

  /// Removes a request and returns its requester, or nullopt if it is not
  /// pending.
  [[nodiscard]] std::optional<CancelToken> take(std::uint64_t number) {
    auto found = waiting_.extract(number);
    if (!found)
      return {};
    return std::move(found.mapped());
  }

  /// Removes and returns all requesters for which `fits(requester)` is true.
  template <class Fits>
  [[nodiscard]] std::vector<CancelToken> take_if(Fits fits) {
    std::vector<CancelToken> result;
    std::erase_if(waiting_, [&](auto& one) {
      const bool taken = fits(one.second);
      if (taken)
        result.push_back(std::move(one.second));
      return taken;
    });
    return result;
  }

  struct leftovers {
    std::vector<CancelToken> sent;   // outcome unknown
    std::vector<CancelToken> unsent; // certainly had no effect
  };

  /// Call when the cluster link breaks. Removes and returns all requesters.
  /// Request numbers start at 1 again.
  [[nodiscard]] leftovers take_all() {
    leftovers result;
    for (auto& [number, requester] : waiting_)
      (number <= sent_ ? result.sent : result.unsent)
        .push_back(std::move(requester));
    waiting_.clear();
    last_ = 0;
    sent_ = 0;
    return result;
  }

private:
  std::unordered_map<std::uint64_t, CancelToken> waiting_;
  std::uint64_t last_ = 0;
  std::uint64_t sent_ = 0;
};

} // namespace caucus
