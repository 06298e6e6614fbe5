// Everything that the sockets of one I/O thread share.
#pragma once

#include "model/conversations/message.hpp"
#include "model/limits.hpp"
#include "net/socket/connection_monitor.hpp"
#include "net/socket/server_counters.hpp"
#include "net/socket/stall_detector.hpp"
#include "net/socket/timer_wheel.hpp"
#include "support/encoding/cbor.hpp"

#include <boost/asio/buffer.hpp>
#include <boost/asio/io_context.hpp>
#include <boost/asio/post.hpp>
#include <boost/asio/steady_timer.hpp>

#include <cstddef>
#include <cstdint>
#include <ctime>
#include <memory>
#include <random>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace caucus::net {

namespace asio = boost::asio;

/// Uses a concrete executor type, because the type-erased one compiles slowly.
using io_timer
  = asio::basic_waitable_timer<std::chrono::steady_clock,
                               asio::wait_traits<std::chrono::steady_clock>,
                               asio::io_context::executor_type>;

/// The buffers of one in-flight write. They are pooled per I/O thread, so idle
/// sockets hold none.
struct write_state {
  std::vector<shared_bytes> frames;
  std::string joined; // small frames coalesced into one array
  std::vector<std::string_view> pieces;
  std::vector<asio::const_buffer> buffers; // the pieces, for Asio
};

/// An object with queued output, such as a WebSocket connection.
class flushable {
public:
  virtual ~flushable() = default;
  virtual void flush() = 0;
};

/// An io_context and the state that its sockets share. Only its own thread uses
/// it, so it needs no lock or strand. Any thread may post to `context()`.
class io_thread {
public:
  /// `seed` seeds the ping jitter. `now` is the monotonic time in milliseconds.
  io_thread(std::uint64_t seed, mono_ms now,
            std::shared_ptr<buffer_budget> budget
            = std::make_shared<buffer_budget>())
    : context_(1), // concurrency hint: single-threaded
      ticker_(context_), sweep_timer_(context_),
      monitor_(std::move(budget), [this] { schedule_sweep(); }), wheel_(now),
      random_(static_cast<std::minstd_rand::result_type>(seed)) {}

  [[nodiscard]] asio::io_context& context() noexcept { return context_; }
  [[nodiscard]] timer_wheel& wheel() noexcept { return wheel_; }
  [[nodiscard]] connection_monitor& monitor() noexcept { return monitor_; }
  [[nodiscard]] cbor_frames& cbor() noexcept { return cbor_; }
  [[nodiscard]] server_counters& counters() noexcept { return counters_; }

  /// The cached monotonic time, updated every `timer_wheel::step_ms`.
  [[nodiscard]] mono_ms now() const noexcept { return wheel_.now(); }

  /// A random delay from 0 to `max` milliseconds, inclusive.
  [[nodiscard]] mono_ms jitter(mono_ms max) {
    return std::uniform_int_distribution<mono_ms>{0, max}(random_);
  }

  /// Schedules `flush` to run after all currently ready handlers. This batches
  /// each socket's writes, since the system call dominates delivery cost. Do
  /// not schedule an object again before it has been flushed.
  void flush_later(std::shared_ptr<flushable> dirty) {
    dirty_.push_back(std::move(dirty));
    if (dirty_.size() == 1)
      asio::post(context_, [this] { flush(); });
  }

  /// Returns a function with which any thread can evict `connection`.
  [[nodiscard]] auto make_closer(std::weak_ptr<timer_entry> connection) {
    return [this, connection = std::move(connection)] {
      asio::post(context_, [this, connection] {
        if (const auto open = connection.lock()) {
          counters_.evicted.add();
          open->on_shutdown();
        }
      });
    };
  }

  [[nodiscard]] std::unique_ptr<write_state> borrow_write() {
    if (spare_writes_.empty())
      return std::make_unique<write_state>();
    auto result = std::move(spare_writes_.back());
    spare_writes_.pop_back();
    return result;
  }

  void give_back(std::unique_ptr<write_state> state) {
    constexpr std::size_t spare_max = 64;
    constexpr std::size_t spare_bytes_max = 32 * 1024;
    state->frames.clear();
    state->pieces.clear();
    state->buffers.clear();
    if (state->joined.capacity() > spare_bytes_max)
      std::string{}.swap(state->joined);
    if (spare_writes_.size() < spare_max)
      spare_writes_.push_back(std::move(state));
  }

  /// Starts the timer that advances the timer wheel every
  /// `timer_wheel::step_ms`.
  void start_ticker() {
    is_ticking_ = true;
    stalls_.tick(monotonic_ms(), boot_ms());
    ticker_.expires_after(std::chrono::milliseconds{timer_wheel::step_ms});
    ticker_.async_wait([this](boost::system::error_code error) {
      // A tick that was due before the cancellation arrives without an error.
      if (error || stopping_)
        return;
      const auto time = monotonic_ms();
      stalls_.tick(time, boot_ms());
      wheel_.advance(time);
      start_ticker();
    });
  }

  /// Whether this thread has stalled for more than limits::hang_time_max since
  /// the time `opened`. Input on older connections may be stale: the client has
  /// failed over to another node, so a buffered command could undo a newer one,
  /// such as disabling an account.
  [[nodiscard]] bool has_hung_since(mono_ms opened) const {
    return stalls_.has_hung_since(opened, boot_ms());
  }

  /// Whether a stall of over limits::stall_time_max ended in the last `period`.
  [[nodiscard]] bool
  has_stalled_within(std::chrono::milliseconds period) const {
    const auto end = stalls_.stall_end() + period.count();
    return (now() < end && monotonic_ms() < end)
           || stalls_.is_stalled(boot_ms());
  }

  /// See `stall_detector::recent_stall`.
  [[nodiscard]] std::uint32_t recent_stall() const {
    return stalls_.recent_stall(now(), boot_ms());
  }

  /// Closes idle HTTP connections now, and the others after their next
  /// response.
  void drain() {
    draining_ = true;
    wheel_.drain();
  }
  [[nodiscard]] bool draining() const noexcept { return draining_; }

  /// If true, no new connection may start on this I/O thread.
  [[nodiscard]] bool stopping() const noexcept { return stopping_; }

  /// Forcibly closes all connections, and notifies their owners before
  /// returning.
  void shutdown() {
    draining_ = stopping_ = true;
    ticker_.cancel();
    sweep_timer_.cancel();
    wheel_.shutdown();
    dirty_.clear();
  }

  [[nodiscard]] static mono_ms monotonic_ms() {
    using namespace std::chrono;
    return duration_cast<milliseconds>(steady_clock::now().time_since_epoch())
      .count();
  }

private:
  /// Unlike `monotonic_ms`, includes the time that the machine was suspended.
  [[nodiscard]] static mono_ms boot_ms() {
    timespec time{};
    ::clock_gettime(CLOCK_BOOTTIME, &time);
    return mono_ms{time.tv_sec} * 1000 + time.tv_nsec / 1'000'000;
  }

  void schedule_sweep() {
    if (!is_ticking_ || stopping_)
      return;
    sweep_timer_.expires_after(limits::buffer_sweep_interval);
    sweep_timer_.async_wait([this](boost::system::error_code error) {
      if (!error && !stopping_)
        counters_.evicted.add(monitor_.sweep());
    });
  }

  void flush() {
    flushing_.swap(dirty_);
    for (const auto& socket : flushing_)
      socket->flush();
    flushing_.clear();
  }

  // Must outlive `context_`, whose handlers may return buffers to this pool
  // when they are destroyed.
  std::vector<std::unique_ptr<write_state>> spare_writes_;
  cbor_frames cbor_;
  server_counters counters_;
  asio::io_context context_;
  io_timer ticker_;
  io_timer sweep_timer_;
  connection_monitor monitor_;
  std::vector<std::shared_ptr<flushable>> dirty_;
  std::vector<std::shared_ptr<flushable>> flushing_;
  timer_wheel wheel_;
  std::minstd_rand random_;
  stall_detector stalls_;
  bool is_ticking_ = false; // false in tests that advance time manually
  bool draining_ = false;
  bool stopping_ = false;
};

} // namespace caucus::net
