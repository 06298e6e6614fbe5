// The process's list of watched threads.
#include "support/watchdog.hpp"

#include <mutex>

namespace caucus {

namespace {

struct watched_threads {
  std::mutex mutex;
  std::uint64_t last_id = 0;
  std::map<std::uint64_t, const watched_thread*> by_id;
};

/// Never destroyed, because a blocked thread may outlive `main`.
watched_threads& all_watched_threads() {
  static auto* const all = new watched_threads;
  return *all;
}

thread_local watched_thread* this_watched_thread = nullptr;

} // namespace

watched_thread::watched_thread(std::string_view activity)
  : activity_(activity) {
  auto& all = all_watched_threads();
  const std::lock_guard lock{all.mutex};
  id_ = ++all.last_id;
  all.by_id[id_] = this;
  this_watched_thread = this;
}

watched_thread::~watched_thread() {
  auto& all = all_watched_threads();
  const std::lock_guard lock{all.mutex};
  all.by_id.erase(id_);
  this_watched_thread = nullptr;
}

void watched_thread::note_progress() noexcept {
  if (this_watched_thread != nullptr)
    this_watched_thread->advance(2);
}

std::set<std::string> watchdog::find_blocked(unsigned samples) {
  std::set<std::string> blocked;
  std::map<std::uint64_t, observation> working;
  auto& all = all_watched_threads();
  const std::lock_guard lock{all.mutex};
  for (const auto& [id, thread] : all.by_id) {
    const auto step = thread->step_.load(std::memory_order_relaxed);
    if (step % 2 == 0)
      continue;
    const auto before = observed_[id];
    working[id] = {step, before.step == step ? before.repeats + 1 : 0};
    if (working[id].repeats >= samples)
      blocked.emplace(thread->activity_);
  }
  observed_ = std::move(working);
  return blocked;
}

} // namespace caucus
