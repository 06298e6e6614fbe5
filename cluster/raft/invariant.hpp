// Assertions that stay enabled in release builds (see
// docs/internals/raft_engine.md). C-Raft's own assertions are compiled out.
#pragma once

#include "support/abort_soon.hpp"

#include <cstdio>
#include <cstdlib>

namespace caucus::replication {

/// Prints `rule` to stderr and aborts unless the condition holds: a corrupt log
/// is worse than a dead node. Use it only for conditions that no peer and no
/// client can cause.
inline void require(bool holds, const char* rule) noexcept {
  if (holds)
    return;
  abort_soon();
  std::fprintf(stderr, "caucus: replication invariant violated: %s\n", rule);
  std::abort();
}

} // namespace caucus::replication
