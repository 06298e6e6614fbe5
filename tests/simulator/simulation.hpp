// Runs one seed.
#pragma once

#include "tests/simulator/cluster/event_loop.hpp"

namespace caucus::simulator {

/// The last line of a run that has passed, for printf and scanf.
inline constexpr const char* summary_format
  = "passed: cluster of %zu, %zu acknowledged writes, %zu faults, %zu "
    "simulated "
    "seconds\n";

/// Exits the process, with 0 if the seed has passed.
[[noreturn]] void run_seed(std::uint64_t seed, trace_level level);

} // namespace caucus::simulator
