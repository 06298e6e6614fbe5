// Checks of the nodes' internal state, once faults and clients have stopped.
// Each returns what is wrong, or an empty string.
#pragma once

#include "tests/simulator/cluster/machine.hpp"

namespace caucus::simulator {

/// A queue that is not empty, an actor that has outlived its client, or a
/// replica that is missing or behind.
std::string find_unfinished_work(machines& nodes);

/// A node that has an obstacle to leading, or a shard that does not follow its
/// preferred leader.
std::string find_misplaced_leader(machines& nodes);

/// A node that does not know that `degraded` alone has an obstacle, namely
/// `expected`.
std::string find_unknown_obstacle(machines& nodes, machine& degraded,
                                  lead_obstacle expected);

/// A shard that `degraded` leads although another node could.
std::string find_leadership_of(machines& nodes, machine& degraded);

/// A row that differs between two replicas at the same log index.
std::string find_unequal_row(machines& nodes);

/// An alarm or a finding of a scrub. The simulated disks damage nothing.
std::string find_scrub_alarm(machines& nodes);

} // namespace caucus::simulator
