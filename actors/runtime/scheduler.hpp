// The scheduler of a node's actor pool, and its clock.
#pragma once

#include <caf/fwd.hpp>

namespace caucus {

/// Loads CAF's work-sharing scheduler, because the default work-stealing
/// scheduler takes seconds for a fan-out to 50,000 actors. Also replaces the
/// clock: CAF 0.18.7 sorts all timers on each insert, and every active
/// conversation has a timer.
void load_scheduler(caf::actor_system_config& config);

} // namespace caucus
