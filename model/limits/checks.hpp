// Limits of the checks before a message is stored.
#pragma once

#include "model/limits/fair_share.hpp"

#include <chrono>
#include <cstddef>
#include <cstdint>

namespace caucus::limits {

/// Time for a check to answer: by default, and at most. Beyond: `on_failure`.
inline constexpr std::uint32_t check_timeout_ms_default = 2000;
inline constexpr std::uint32_t check_timeout_ms_max = 5000;
/// Bytes of an answer. Beyond: `on_failure`.
inline constexpr std::size_t check_answer_bytes_max = 128 * 1024;
/// Bytes of a refusal's reason. Beyond: the sender gets a general text.
inline constexpr std::size_t check_reason_bytes_max = 1024;
/// Messages of one sender in one conversation that are checked at the same
/// time. Beyond: they wait.
inline constexpr std::size_t check_window = 8;
/// How long they wait for that. Beyond: `rate_limited`.
inline constexpr std::chrono::seconds check_wait_max{8};
/// Requests of one node to one check, of which a sender gets 29 at most.
/// Beyond: `unavailable`, so a flood cannot get past the check.
inline constexpr fair_share check_requests{256, 8};
/// Time for the control group to list the checks. Beyond: the node uses the
/// last list that it got.
inline constexpr std::chrono::milliseconds check_lookup_time{500};

} // namespace caucus::limits
