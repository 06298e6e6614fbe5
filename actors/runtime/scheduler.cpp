// CAF's scheduler with a clock whose timers cost O(log n).
#include "actors/runtime/scheduler.hpp"

#include <caf/all.hpp>
#include <caf/policy/work_sharing.hpp>
#include <caf/scheduler/coordinator.hpp>

#include <algorithm>
#include <chrono>
#include <condition_variable>
#include <map>
#include <mutex>
#include <thread>
#include <utility>
#include <vector>

namespace caucus {

namespace {

/// Derives from CAF's clock only because the scheduler requires that type.
/// Thread safe.
class ordered_clock final : public caf::detail::thread_safe_actor_clock {
public:
  caf::disposable schedule_periodically(time_point due, caf::action action,
                                        duration_type period) override {
    const std::lock_guard lock{mutex_};
    const auto added
      = timers_.emplace(due, schedule_entry{due, action, period});
    if (added == timers_.begin())
      changed_.notify_one();
    return action.as_disposable();
  }

  /// Runs due timers until `stop` is called. Actions run and are destroyed
  /// without the lock, because both may set new timers.
  void run_timers() {
    for (entries taken; wait_and_take(taken); taken.clear())
      for (auto& [due, action, period] : taken)
        if (!action.disposed()
            && action.run() == caf::action::transition::success
            && period.count() > 0)
          schedule_periodically(due + period, action, period);
  }

  void stop() {
    const std::lock_guard lock{mutex_};
    is_stopped_ = true;
    changed_.notify_one();
  }

private:
  using entries = std::vector<schedule_entry>;

  /// A cancelled timer keeps its actor alive for at most this long.
  static constexpr std::chrono::milliseconds sweep_interval{250};

  /// Takes the timers that are due or cancelled. False after `stop`.
  bool wait_and_take(entries& taken) {
    std::unique_lock lock{mutex_};
    if (is_stopped_)
      return false;
    const auto wake_at = timers_.empty()
                           ? next_sweep_
                           : std::min(next_sweep_, timers_.begin()->first);
    changed_.wait_until(lock, wake_at);
    const auto time = now();
    const bool sweeps = time >= next_sweep_;
    if (sweeps)
      next_sweep_ = time + sweep_interval;
    for (auto i = timers_.begin();
         i != timers_.end() && (sweeps || i->first <= time);)
      if (const auto timer = i++;
          timer->first <= time || timer->second.f.disposed())
        taken.push_back(std::move(timers_.extract(timer).mapped()));
    return true;
  }

  std::mutex mutex_;
  std::condition_variable changed_;
  std::multimap<time_point, schedule_entry> timers_;
  time_point next_sweep_;
  bool is_stopped_ = false;
};

class sharing_scheduler final
  : public caf::scheduler::coordinator<caf::policy::work_sharing> {
public:
  using coordinator::coordinator;

private:
  void start() override {
    thread_ = system().launch_thread("timers", [this] { clock_.run_timers(); });
    coordinator::start();
  }

  void stop() override {
    coordinator::stop();
    clock_.stop();
    thread_.join();
  }

  ordered_clock& clock() noexcept override { return clock_; }

  ordered_clock clock_;
  std::thread thread_;
};

} // namespace

void load_scheduler(caf::actor_system_config& config) {
  config.module_factories.push_back(
    [](caf::actor_system& system) -> caf::actor_system::module* {
      return new sharing_scheduler(system); // the system owns it
    });
}

} // namespace caucus
