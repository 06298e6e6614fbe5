// The room benchmark: many clients join one room, and some of them send
// messages. The workload is the same for every server.
#pragma once

#include "apps/caucus/load/histogram.hpp"
#include "apps/caucus/load/process_usage.hpp"
#include "bench/load/dialect.hpp"

#include <vector>

namespace caucus::bench {

struct room_options {
  std::size_t connections = 100;
  std::size_t window = 64; // messages in flight
  double rate = 0;         // messages per second; if set, overrides `window`
  double seconds = 5;
  std::vector<int> server; // ids of the server's processes
};

/// Latencies are in nanoseconds, from a message's scheduled send time.
struct room_report {
  double seconds = 0;
  double joining_seconds = 0;
  std::uint64_t messages = 0;   // fully delivered during the measurement
  std::uint64_t deliveries = 0; // during the measurement, without echoes
  std::uint64_t missing = 0;    // deliveries that never came
  cli::histogram ack;           // until acknowledged
  cli::histogram delivery;      // until each recipient has it
  cli::histogram last;          // until all recipients have it
  // CPU time during the measurement, and memory at its end.
  cli::process_usage server;
  cli::process_usage generator;
};

/// Opens all connections, of which up to 16 send messages. With a limit on
/// messages in flight (`window`), a message is in flight until its last
/// recipient has it, so that servers with and without acknowledgements do the
/// same work. With a rate, latency starts at the scheduled send time. Takes up
/// to a minute to connect, then `seconds`, then up to 5 s to drain. Throws
/// std::runtime_error.
[[nodiscard]] room_report run_room(dialect& speech, const cli::target& where,
                                   const room_options& options);

} // namespace caucus::bench
