// Limits for two-factor authentication (2FA).
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>

namespace caucus::limits {

using namespace std::chrono_literals;

/// The tolerated clock drift of an authenticator app, in 30 s TOTP steps.
inline constexpr std::uint64_t totp_drift_steps = 1;
/// Maximum size of a one-time code as entered. Exceeding the limit returns
/// `bad_request`.
inline constexpr std::size_t otp_bytes_max = 64;
/// The number of recovery codes generated at a time.
inline constexpr std::size_t recovery_codes = 10;
/// Consecutive incorrect codes allowed before back-off starts. Each further
/// failure doubles the delay, and attempts during the delay return
/// `rate_limited`. Never change these values once data exists, or replicas will
/// diverge.
inline constexpr std::uint32_t wrong_codes_free = 5;
inline constexpr auto wrong_code_pause_min = 30s;
inline constexpr auto wrong_code_pause_max = 24h;

} // namespace caucus::limits
