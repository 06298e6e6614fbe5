// Assertions that stay enabled in release builds
// (docs/internals/assertions.md).
#pragma once

#include <cstdint>
#include <string_view>

namespace caucus {

/// Counts and logs a failed assertion. This is the slow path of
/// `check_invariant`.
[[gnu::cold]] void report_broken_invariant(const char* rule,
                                           std::string_view subject) noexcept;

/// Asserts something that only a bug can break. Never use it to validate input.
/// A failure is counted and logged, and the caller continues. With
/// CAUCUS_TEST_ASSERTIONS=abort in the environment, the process aborts instead.
/// `rule` must be a literal. `subject` is an id for the log. Thread safe.
inline void check_invariant(bool holds, const char* rule,
                            std::string_view subject = {}) noexcept {
  if (!holds) [[unlikely]]
    report_broken_invariant(rule, subject);
}

/// The number of failed assertions since the process started.
[[nodiscard]] std::uint64_t count_broken_invariants() noexcept;

/// Sets CAUCUS_TEST_ASSERTIONS. For tests only: no other thread may be reading
/// the environment.
void abort_on_broken_invariants(bool aborts = true);

using invariant_logger = void (*)(std::string_view line);

/// `logger` receives the 1st, 10th, 100th, ... failure of each rule. If it is
/// null, failures go to stderr.
void set_invariant_logger(invariant_logger logger) noexcept;

} // namespace caucus
