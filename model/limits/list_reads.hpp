// Limits of the rows that one page of a cross-shard list reads.
#pragma once

#include <cstddef>

namespace caucus::limits {

/// A node ends its part of a page once its items have taken this many rows.
inline constexpr std::size_t list_rows_max = 20'000;
/// To check `involving`, `group.list` reads one row per 256 entries. It lists a
/// conversation unchecked if that would take more rows than this.
inline constexpr std::size_t involving_rows_max = 16'000;

} // namespace caucus::limits
