// Timers for all sockets of one I/O thread, with a precision of a second. A
// hundred thousand connections need only one system timer.
#pragma once

#include "model/time.hpp"

#include <boost/intrusive/list.hpp>

#include <algorithm>
#include <array>
#include <cstddef>

namespace caucus::net {

/// An object with a timer. Its destructor removes it from the wheel.
class timer_entry
  : public boost::intrusive::list_base_hook<
      boost::intrusive::link_mode<boost::intrusive::auto_unlink>> {
public:
  timer_entry() = default;
  timer_entry(const timer_entry&) = delete;
  timer_entry& operator=(const timer_entry&) = delete;
  virtual ~timer_entry() = default;

  /// The timer has expired. The entry is no longer in the wheel.
  virtual void on_timer(mono_ms now) = 0;

  /// Called when the node stops accepting work. Idle connections should close
  /// now.
  virtual void on_drain() {}

  /// Called before the I/O thread exits. Must release all resources.
  virtual void on_shutdown() = 0;

private:
  friend class timer_wheel;

  mono_ms due_ms_ = 0;
};

/// A hashed timing wheel (Varghese and Lauck, 1987, scheme 6) with a slot for
/// each second. Entries of later rounds wait in the same slot. Timers expire up
/// to `step_ms` late, but never early. Only one thread may use it.
class timer_wheel {
public:
  static constexpr mono_ms step_ms = 1000;

  explicit timer_wheel(mono_ms now) noexcept
    : now_(now), step_(now / step_ms) {}

  /// Schedules or reschedules `entry`.
  void schedule(timer_entry& entry, mono_ms due_ms) noexcept {
    entry.unlink();
    entry.due_ms_ = due_ms;
    // Rounds up, and skips the slot that `advance` has handled already.
    slot_of(std::max((due_ms + step_ms - 1) / step_ms, step_ + 1))
      .push_back(entry);
  }

  void cancel(timer_entry& entry) noexcept { entry.unlink(); }

  /// Calls `on_timer` of all entries that are due. They may change the wheel.
  void advance(mono_ms now) {
    const auto last = now / step_ms;
    if (last <= step_)
      return;
    now_ = now;
    // After a long pause, visit each slot only once.
    auto step = std::max(step_, last - static_cast<mono_ms>(slots_.size()));
    step_ = last;
    list found;
    while (step < last)
      found.splice(found.end(), slot_of(++step));
    take_each(found, [this, now](timer_entry& entry) {
      if (entry.due_ms_ > now)
        schedule(entry, entry.due_ms_); // due in a later round
      else
        entry.on_timer(now);
    });
  }

  /// Calls `on_drain` of all entries.
  void drain() {
    auto all = take_all();
    take_each(all, [this](timer_entry& entry) {
      schedule(entry, entry.due_ms_);
      entry.on_drain();
    });
  }

  /// Removes all entries and calls their `on_shutdown`.
  void shutdown() {
    auto all = take_all();
    take_each(all, [](timer_entry& entry) { entry.on_shutdown(); });
  }

  /// The time of the last `advance`. Connections use it as a cheap clock.
  [[nodiscard]] mono_ms now() const noexcept { return now_; }

private:
  using list
    = boost::intrusive::list<timer_entry,
                             boost::intrusive::constant_time_size<false>>;

  [[nodiscard]] list& slot_of(mono_ms step) noexcept {
    return slots_[static_cast<std::size_t>(step) % slots_.size()];
  }

  [[nodiscard]] list take_all() noexcept {
    list all;
    for (auto& slot : slots_)
      all.splice(all.end(), slot);
    return all;
  }

  /// Pops entries one by one, because `visit` may destroy any entry and
  /// invalidate iterators.
  template <class Visit>
  static void take_each(list& entries, Visit visit) {
    while (!entries.empty()) {
      auto& entry = entries.front();
      entries.pop_front();
      visit(entry);
    }
  }

  std::array<list, 128> slots_;
  mono_ms now_;
  mono_ms step_; // the last step that `advance` handled
};

} // namespace caucus::net
