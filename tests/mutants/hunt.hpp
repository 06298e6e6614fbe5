// Searches for a seed at which the simulator detects an injected bug.
#pragma once

#include "cluster/raft/mutants.hpp"
#include "tests/fixtures/bad_seed.hpp"
#include "tests/fixtures/simulator/sim_scenarios.hpp"

#include <cstdint>
#include <optional>

namespace caucus::test {

struct fault_to_find {
  const char* name;
  scenario where;
  /// How many seeds, counted from 1, are enough to detect the bug.
  std::uint64_t seeds;
  replication::mutant mutant = replication::mutant::none;
  sim_mistake mistake = sim_mistake::none;
};

/// Whether the simulator detects the bug at this seed.
inline bool shows(const fault_to_find& fault, std::uint64_t seed) {
  auto options = options_of(fault.where);
  options.disk.mistake = fault.mistake;
  replication::active_mutant = fault.mutant;
  sim_raft sim{seed, options};
  torment(sim, plan_of(fault.where));
  return !sim.failure().empty();
}

/// Returns the first seed at which the simulator detects the bug.
inline std::optional<std::uint64_t> hunt(const fault_to_find& fault) {
  return first_bad_seed(
    1, fault.seeds, child_errors::dropped,
    [&fault](std::uint64_t seed) { return shows(fault, seed); });
}

} // namespace caucus::test
