// Finds threads that are blocked, for example in a read that never returns.
// Counters of errors cannot see those.
#pragma once

#include <atomic>
#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <string_view>

namespace caucus {

/// Makes the thread that constructs it visible to every `watchdog` in the
/// process. Marking work costs two stores, and reads no clock.
class watched_thread {
public:
  /// `activity` says what the thread does, for operators. It must outlive this.
  explicit watched_thread(std::string_view activity);
  ~watched_thread();
  watched_thread(const watched_thread&) = delete;
  watched_thread& operator=(const watched_thread&) = delete;

  void begin_work() noexcept { advance(1); }
  void end_work() noexcept { advance(1); }

  /// Tells the watchdogs that long work, such as a large upload, is advancing.
  /// Does nothing on a thread that is not watched.
  static void note_progress() noexcept;

private:
  friend class watchdog;

  void advance(std::uint64_t steps) noexcept {
    step_.store(step_.load(std::memory_order_relaxed) + steps,
                std::memory_order_relaxed);
  }

  std::string_view activity_;
  std::uint64_t id_ = 0;
  std::atomic<std::uint64_t> step_{0}; // odd during work
};

/// Counts samples instead of time, so that a pause of the whole process does
/// not look like a blocked thread.
class watchdog {
public:
  /// Returns the activities of the threads that have been at the same step of
  /// their work for the last `samples` calls.
  [[nodiscard]] std::set<std::string> find_blocked(unsigned samples);

private:
  struct observation {
    std::uint64_t step = 0;
    unsigned repeats = 0;
  };

  std::map<std::uint64_t, observation> observed_; // by thread
};

} // namespace caucus
