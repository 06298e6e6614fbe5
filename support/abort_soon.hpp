// Limits how long a fatal error message can delay the end of the process.
#pragma once

#include <csignal>
#include <cstdlib>
#include <unistd.h>

namespace caucus {

/// Aborts the process in two seconds. Call this before printing a fatal error,
/// because a write to stderr can block forever, for example on a full pipe.
[[gnu::cold]] inline void abort_soon() noexcept {
  std::signal(SIGALRM, [](int) { std::abort(); });
  ::alarm(2);
}

} // namespace caucus
