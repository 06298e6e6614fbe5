// How much of a shared pool one caller gets, and what happens beyond it.
// docs/internals/entry_points.md lists all pools.
#pragma once

#include "model/limits/conversations.hpp"
#include "model/limits/fair_share.hpp"
#include "model/limits/node.hpp"
#include "model/limits/push.hpp"
#include "model/limits/sign_on.hpp"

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

/// Pushes of one user that a node works on or will try again: a sixteenth of
/// `push_waiting_max`. Beyond: they wait on disk.
inline constexpr std::size_t push_user_jobs_max = 128;
/// Requests to devices that are under way. Beyond: they wait.
inline constexpr fair_share push_request_share{push_requests_max, 8};

/// Calls that wait in a conversation. It holds only above `user_in_flight_max`
/// calls, so a lone sender never meets it. Services and admins are exempt.
/// Beyond: `rate_limited`.
inline constexpr fair_share conversation_call_share{conversation_pending_max,
                                                    4};

// -- of one site: an IPv4 address, or an IPv6 /48 -----------------------------

/// Connections, and requests under way through a proxy. Beyond: 429.
inline constexpr fair_share connection_share{connections_max, 4};
/// Requests whose body may exceed `small_body_bytes_max`. Beyond: 429.
inline constexpr fair_share large_body_share{1024, 4};
/// Single sign-ons under way. Beyond: 429.
inline constexpr fair_share sign_on_share{sign_ons_max, 4};
/// What a site may hold of a pool with a reserve, even beyond its share.
inline constexpr std::size_t reserved_slots_per_ip_prefix = 2;

} // namespace caucus::limits
