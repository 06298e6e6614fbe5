// The scheduler of a node's actor pool, and its clock.
#pragma once

#include <caf/fwd.hpp>

namespace caucus {

/// Loads CAF's scheduler `sharing`: its default, `stealing`, takes seconds for
/// a fan-out to 50,000 actors. The clock is ours, because CAF 0.18.7 sorts all
/// timers for each new one, and every active conversation has a timer.
void load_scheduler(caf::actor_system_config& config);

} // namespace caucus
