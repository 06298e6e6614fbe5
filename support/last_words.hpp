// Lets a process do one last thing before a fatal storage error ends it.
#pragma once

#include "support/abort_soon.hpp"

#include <atomic>
#include <cstdlib>

namespace caucus {

/// Runs on the failing thread, while all other threads continue.
inline std::atomic<void (*)()> last_words{nullptr};

/// Runs `last_words` once, within the time limit of `abort_soon`. Other threads
/// that fail meanwhile wait for it.
[[noreturn, gnu::cold]] inline void abort_after_last_words() noexcept {
  [[maybe_unused]] static const bool has_run = [] {
    abort_soon();
    if (const auto run = last_words.load())
      run();
    return true;
  }();
  std::abort();
}

} // namespace caucus
