// Writes log lines to a file descriptor that may block indefinitely.
#pragma once

#include <chrono>
#include <condition_variable>
#include <cstdint>
#include <deque>
#include <functional>
#include <memory>
#include <mutex>
#include <string>

namespace caucus::node {

/// Normally a line has been written when `write` returns, so a crash loses no
/// audit line. If a write takes longer than limits::log_wait, callers stop
/// waiting until the queue is empty and writes are fast again. Thread safe.
class log_output {
public:
  /// Receives the number of dropped lines once the queue is empty. May call
  /// `write`.
  using drop_reporter = std::function<void(std::uint64_t)>;

  /// Starts a thread that is never joined, because it may be blocked.
  static std::shared_ptr<log_output> start(int descriptor,
                                           drop_reporter report);

  /// Drops the line if limits::log_queue_bytes_max are queued.
  void write(std::string_view line);

  /// Waits up to limits::log_stall_time for the queued lines.
  void flush();

  /// Whether the oldest queued line has waited for limits::log_stall_time.
  [[nodiscard]] bool is_stalled();

private:
  struct queued_line {
    std::string text;
    std::chrono::steady_clock::time_point since;
  };

  [[noreturn]] void run(const drop_reporter& report);

  int descriptor_ = -1;
  bool is_file_ = false;
  std::mutex mutex_; // guards the members below
  std::condition_variable changed_;
  std::deque<queued_line> lines_; // the first one is being written
  std::size_t bytes_ = 0;
  std::uint64_t written_ = 0;
  std::uint64_t dropped_ = 0;
  bool is_behind_ = false;
};

} // namespace caucus::node
