// Sets the process-wide state for a run. This is why each seed needs a process
// of its own.
#pragma once

#include "tests/simulator/cluster/event_loop.hpp"

namespace caucus::simulator {

/// Seeds libsodium and OpenSSL, and sends the log to the trace. A log line at
/// error level fails the run.
void capture_libraries(event_loop& loop);

/// Lowers a random subset of the `constinit` limits.
void draw_small_limits(event_loop& loop);

/// Between distant nodes, the smallest outbox delivers only five rows per
/// second. That is a lasting overload, for which the model has no time bounds.
void raise_limits_for_distance(event_loop& loop);

/// With two batches in flight, a message waits for a round trip before it is
/// sent. On a slow network, its response then misses Raft's election timeout.
void raise_limits_for_slow_network(event_loop& loop);

} // namespace caucus::simulator
