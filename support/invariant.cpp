// Counts and logs failed assertions, and aborts in tests.
#include "support/invariant.hpp"

#include <atomic>
#include <cstdio>
#include <cstdlib>
#include <map>
#include <mutex>
#include <string>

namespace caucus {

namespace {

constexpr auto assertions_variable = "CAUCUS_TEST_ASSERTIONS";

std::atomic<std::uint64_t> broken_invariants{0};
std::atomic<invariant_logger> current_invariant_logger{nullptr};

/// Returns how often `rule` has failed, including this time.
std::uint64_t count_failure_of(std::string_view rule) {
  static std::mutex mutex;
  static std::map<std::string_view, std::uint64_t> failures;
  std::lock_guard lock{mutex};
  return ++failures[rule];
}

bool is_power_of_ten(std::uint64_t positive) {
  while (positive % 10 == 0)
    positive /= 10;
  return positive == 1;
}

} // namespace

void report_broken_invariant(const char* rule,
                             std::string_view subject) noexcept {
  ++broken_invariants;
  const char* mode = std::getenv(assertions_variable);
  const bool aborts = mode != nullptr && std::string_view{mode} == "abort";
  const auto times = count_failure_of(rule);
  if (!aborts && !is_power_of_ten(times))
    return;
  auto line = std::string{"msg=invariant_broken rule=\""} + rule
              + "\" times=" + std::to_string(times);
  if (!subject.empty())
    line.append(" subject=").append(subject);
  if (const auto logger = current_invariant_logger.load())
    logger(line);
  else
    std::fprintf(stderr, "%s\n", line.c_str());
  if (aborts)
    std::abort();
}

std::uint64_t count_broken_invariants() noexcept {
  return broken_invariants;
}

void abort_on_broken_invariants(bool aborts) {
  ::setenv(assertions_variable, aborts ? "abort" : "", 1);
}

void set_invariant_logger(invariant_logger logger) noexcept {
  current_invariant_logger = logger;
}

} // namespace caucus
