// Limits of the queue that lets messages go before all other calls
// (docs/internals/decisions/0050-back-pressure.md).
#pragma once

#include <chrono>
#include <cstddef>

namespace caucus::limits {

/// Users of one I/O thread with such calls under way. Beyond: those of further
/// users wait in their connections, and go in the order of their arrival.
inline constexpr std::size_t admitted_users_max = 128;
/// After this, a user no longer counts. Otherwise calls that only wait, such as
/// those to a hung leader, would hold up everybody.
inline constexpr std::chrono::seconds admission_lease{1};

} // namespace caucus::limits
