// CAF's scheduler with a clock whose timers cost O(log n), and a run queue
// that wakes fewer threads.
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
    std::unique_lock lock{mutex_};
    const auto added
      = timers_.emplace(due, schedule_entry{due, action, period});
    const bool must_wake = added == timers_.begin() && due < next_sweep_;
    lock.unlock();
    if (must_wake)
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

/// CAF's work sharing with fewer context switches. A worker is woken after the
/// queue's lock is released, because it would otherwise block on that lock at
/// once. No worker is woken if another worker adds the only job in the queue,
/// so a request that passes several actors stays on one thread.
class quiet_work_sharing : public caf::policy::work_sharing {
public:
  void central_enqueue(auto* scheduler, caf::resumable* job) {
    push(d(scheduler), job, false);
  }
  void external_enqueue(auto* worker, caf::resumable* job) {
    push(d(worker->parent()), job, false);
  }
  /// A thread other than `worker` calls this function when it destroys an actor
  /// that ran on `worker`.
  void internal_enqueue(auto* worker, caf::resumable* job) {
    push(d(worker->parent()), job, worker == this_worker_);
  }
  void resume_job_later(auto* worker, caf::resumable* job) {
    internal_enqueue(worker, job);
  }

  caf::resumable* dequeue(auto* worker) {
    this_worker_ = worker;
    return work_sharing::dequeue(worker);
  }

private:
  static void push(coordinator_data& shared, caf::resumable* job,
                   bool is_from_worker) {
    queue_type added{job};
    std::unique_lock lock{shared.lock};
    const bool must_wake = !is_from_worker || !shared.queue.empty();
    shared.queue.splice(shared.queue.end(), added);
    lock.unlock();
    if (must_wake)
      shared.cv.notify_one();
  }

  static inline thread_local const void* this_worker_ = nullptr;
};

class sharing_scheduler final
  : public caf::scheduler::coordinator<quiet_work_sharing> {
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
