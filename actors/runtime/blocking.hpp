// Starts actors that may block, for example on the disk.
#pragma once

#include "support/thread_name.hpp"

#include <caf/all.hpp>
#include <caf/scheduler/abstract_coordinator.hpp>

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

/// Spawns an actor on a dedicated thread. Under the deterministic test
/// scheduler, which starts no threads, the actor runs like any other.
template <class Impl, class... Ts>
auto spawn_blocking(caf::actor_system& system, Ts&&... xs) {
  if (system.scheduler().detaches_utility_actors())
    return system.spawn<with_named_thread<Impl>, caf::detached>(
      std::forward<Ts>(xs)...);
  return system.spawn<Impl>(std::forward<Ts>(xs)...);
}

} // namespace caucus
