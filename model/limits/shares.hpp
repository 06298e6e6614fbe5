// How much of a shared pool one caller gets, and what happens beyond it.
// docs/internals/laws.md lists all pools.
#pragma once

#include "model/limits/fair_share.hpp"

#include <chrono>
#include <cstddef>
#include <cstdint>

namespace caucus::limits {

/// Conversations that a user has created or joined, or that the user's contacts
/// have added the user to. Beyond: `too_large`.
inline constexpr std::size_t own_conversations_max = 5000;
/// Groups that other people have added a user to. The first of them gets 556.
/// Beyond: `too_large`.
inline constexpr fair_share added_conversations{5000, 8};
/// For how long, and for how many pairs of users, a node remembers additions
/// that are under way. Beyond: it forgets them, and a share may be exceeded.
inline constexpr std::chrono::seconds pending_adds_time{10};
inline constexpr std::size_t pending_adds_max = 50'000;

/// Commands of one user or key without an answer, on all connections to a node:
/// half of what a conversation queues. Beyond: `too_many_in_flight`.
inline constexpr std::uint32_t user_in_flight_max = 2048;

/// Pushes of one user that a node works on or will try again: an eighth of
/// `push_waiting_max`. Beyond: they wait on disk.
inline constexpr std::size_t push_user_jobs_max = 256;

} // namespace caucus::limits
