// Per-caller quotas for shared resources. docs/internals/entry_points.md lists
// all such resources.
#pragma once

#include "model/limits/conversations.hpp"
#include "model/limits/fair_share.hpp"
#include "model/limits/node.hpp"
#include "model/limits/push.hpp"
#include "model/limits/sso.hpp"

#include <chrono>
#include <cstddef>
#include <cstdint>

namespace caucus::limits {

/// Maximum conversations that a user has created, joined, or been added to by a
/// contact. Exceeding the limit returns `too_large`.
inline constexpr std::size_t own_conversations_max = 5000;
/// Maximum groups that non-contacts can add a user to. A single non-contact may
/// use a ninth of this limit (556). Exceeding the limit returns `too_large`.
inline constexpr fair_share added_conversations{5000, 8};
/// How long, and for how many user pairs, a node tracks in-flight requests in
/// which one user adds another to a chat group. Untracked requests can exceed
/// the `added_conversations` quota.
inline constexpr std::chrono::seconds pending_adds_time{10};
inline constexpr std::size_t pending_adds_max = 50'000;

/// Maximum in-flight commands per user or API key, across all connections to a
/// node: half of a conversation's queue. Exceeding the limit returns
/// `too_many_in_flight`.
inline constexpr std::uint32_t user_in_flight_max = 2048;

/// Maximum pushes in progress or awaiting retry per user on a node: 1/16 of
/// `push_waiting_max`. More stay on disk.
inline constexpr std::size_t push_user_jobs_max = 128;
/// The per-caller quota for in-flight push requests. Further requests are
/// queued. The pool shrinks with the pusher's limit on such requests.
inline constexpr fair_share push_request_share{push_requests_max, 8};

/// The per-user quota for a conversation's request queue. It applies only once
/// more than `user_in_flight_max` requests are queued, so it never affects a
/// single sender. API clients and admins are exempt. Exceeding the limit
/// returns `rate_limited`.
inline constexpr fair_share conversation_call_share{conversation_pending_max,
                                                    4};

// -- limits per client IP prefix (an IPv4 address or an IPv6 /48) -------------

/// The quota per client IP prefix for open connections, and for in-flight
/// requests through a reverse proxy. Exceeding the limit returns HTTP 429.
inline constexpr fair_share connection_share{connections_max, 4};
/// An IP prefix may always use this percentage of the connection limit.
inline constexpr std::size_t guaranteed_connections_percent = 1;
/// At the connection limit, an IP prefix keeps at least this many authenticated
/// connections, and as many unauthenticated ones.
inline constexpr std::size_t protected_connections = 8;
/// The node may exceed its connection limit by this many evicted connections
/// that are not closed yet. Beyond that, new connections receive HTTP 503.
inline constexpr std::size_t pending_evictions_max = 8;
/// The quota per client IP prefix for concurrent requests whose body may exceed
/// `small_body_bytes_max`. Exceeding the limit returns HTTP 429.
inline constexpr fair_share large_body_share{1024, 4};
/// The quota per client IP prefix for concurrent SSO logins. Exceeding the
/// limit returns HTTP 429.
inline constexpr fair_share sso_share{sso_requests_max, 4};
/// In resource pools that keep a reserve, such as file transfers, each client
/// IP prefix may use this many slots even if it is over quota.
inline constexpr std::size_t reserved_slots_per_ip_prefix = 2;

} // namespace caucus::limits
