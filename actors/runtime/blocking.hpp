// Starts actors that may block, for example on the disk.
#pragma once

#include <caf/all.hpp>
#include <caf/scheduler/abstract_coordinator.hpp>

#include <utility>

namespace caucus {

/// Gives the actor a thread of its own. Only the deterministic scheduler of the
/// tests starts no threads: it runs this actor like any other.
template <class Impl, class... Ts>
auto spawn_blocking(caf::actor_system& system, Ts&&... xs) {
  if (system.scheduler().detaches_utility_actors())
    return system.spawn<Impl, caf::detached>(std::forward<Ts>(xs)...);
  return system.spawn<Impl>(std::forward<Ts>(xs)...);
}

} // namespace caucus
