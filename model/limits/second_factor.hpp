// Limits of the second factor.
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>

namespace caucus::limits {

using namespace std::chrono_literals;

/// Steps of 30 s by which an app's clock may be ahead or behind.
inline constexpr std::uint64_t totp_drift_steps = 1;
/// Bytes of a code as it was typed. Beyond: `bad_request`.
inline constexpr std::size_t otp_bytes_max = 64;
/// Recovery codes that a person gets at a time.
inline constexpr std::size_t recovery_codes = 10;
/// Wrong codes in a row before the first pause. Each further one doubles the
/// pause, and a code during a pause is `rate_limited`. Never change these once
/// data exists: all replicas must count alike.
inline constexpr std::uint32_t wrong_codes_free = 5;
inline constexpr auto wrong_code_pause_min = 30s;
inline constexpr auto wrong_code_pause_max = 24h;

} // namespace caucus::limits
