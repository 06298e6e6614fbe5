// Starts actors that may block, for example on the disk.
#pragma once

#include "cluster/health/activities.hpp"
#include "support/thread_name.hpp"
#include "support/watchdog.hpp"

#include <caf/all.hpp>
#include <caf/scheduler/abstract_coordinator.hpp>

#include <type_traits>
#include <utility>

namespace caucus {

/// An actor that gives its name to its thread. Spawn it with `caf::detached`.
template <class Impl>
class with_named_thread : public Impl {
public:
  using Impl::Impl;

  /// Unlike the constructor, this runs on the actor's own thread.
  void initialize() override {
    name_this_thread(this->name());
    Impl::initialize();
  }
};

/// An actor whose state declares one of the `activities`. The health checks
/// report it if one message blocks it for long.
template <class Impl>
concept has_watched_activity = requires(Impl& actor) {
  actor.state.activity;
};

template <class Impl>
class with_watched_thread : public with_named_thread<Impl> {
public:
  using with_named_thread<Impl>::with_named_thread;

  /// Handles one message at a time, so that a full mailbox counts as progress.
  caf::resumable::resume_result resume(caf::execution_unit* unit,
                                       std::size_t) override {
    // Owned by the thread, because the actor may end on another one.
    static thread_local watched_thread watch{
      std::remove_reference_t<decltype(this->state)>::activity};
    watch.begin_work();
    const auto result = Impl::resume(unit, 1);
    watch.end_work();
    return result;
  }
};

/// Spawns an actor on a dedicated thread. Under the deterministic test
/// scheduler, which starts no threads, the actor runs like any other.
template <class Impl, class... Ts>
auto spawn_blocking(caf::actor_system& system, Ts&&... xs) {
  using detached
    = std::conditional_t<has_watched_activity<Impl>, with_watched_thread<Impl>,
                         with_named_thread<Impl>>;
  if (system.scheduler().detaches_utility_actors())
    return system.spawn<detached, caf::detached>(std::forward<Ts>(xs)...);
  return system.spawn<Impl>(std::forward<Ts>(xs)...);
}

} // namespace caucus
