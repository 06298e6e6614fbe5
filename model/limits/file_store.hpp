// Limits of the folder or bucket that keeps uploaded files.
#pragma once

#include <chrono>
#include <cstddef>

namespace caucus::limits {

/// A request to a bucket fails if no byte moves for this long.
inline constexpr std::chrono::seconds store_stall_max{20};
/// It also fails if it takes this long in all.
inline constexpr std::chrono::minutes store_call_max{30};

/// How often a node checks the store.
inline constexpr std::chrono::seconds store_check_interval{5};
/// The same during a problem or a move.
inline constexpr std::chrono::milliseconds store_check_retry{500};
/// A call waits this long for the first check of a store. Then it fails.
inline constexpr std::chrono::seconds store_check_wait{3};
/// An operator waits this long for a move to begin. Beyond: `timeout`.
inline constexpr std::chrono::seconds store_answer_time{90};
/// Files that a move lists at once, and how long it works between two checks.
inline constexpr std::size_t store_move_batch = 1000;
inline constexpr std::chrono::seconds store_move_slice{1};
/// The current store, and those that files still leave. Beyond: `conflict`.
inline constexpr std::size_t stores_max = 4;
/// Bytes of a store's address, and of each part of its key. Beyond: refused.
inline constexpr std::size_t store_url_bytes_max = 1024;

} // namespace caucus::limits
