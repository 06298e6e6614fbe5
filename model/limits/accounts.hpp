// Limits for passwords, tokens and activation links.
#pragma once

#include "support/version_marks.hpp"

#include <chrono>
#include <cstddef>
#include <cstdint>

namespace caucus::limits {

using namespace std::chrono_literals;

/// The lifetime of SSO tokens, and the maximum lifetime of backend-issued
/// tokens.
inline constexpr auto token_lifetime = std::chrono::hours{24 * 7};
/// Default and range of `session-lifetime`, the token lifetime for password
/// logins. `session-max-age` has the same range.
inline constexpr auto session_lifetime_default = std::chrono::days{30};
inline constexpr auto session_lifetime_min = 1h;
inline constexpr auto session_lifetime_max = std::chrono::days{365};
/// Admins must have logged in this recently to use their role for a write.
/// Otherwise they receive `forbidden` with the reason `login_too_old`.
inline constexpr auto admin_login_age_max = 5min;
/// Maximum signing keys in `token.key`; each rotation adds one. Exceeding the
/// limit returns `too_large`.
inline constexpr std::size_t token_keys_max = 1000;
/// Maximum previous secrets that stay valid after rotating the signing key, an
/// API key or a webhook secret. A rotation that would keep more returns
/// `too_large`.
inline constexpr std::size_t old_secrets_max = 8;
/// How long a new signing key may take to reach a node before the operator is
/// warned that the node lacks it.
inline constexpr auto token_key_spread_time = 5s;
/// Each I/O thread keeps this many recent token revocations, to catch a new
/// connection whose token was verified just before being revoked. The oldest
/// are evicted first.
inline constexpr std::size_t revocations_kept_max = 1024;
/// Maximum individually revoked tokens per user. Above this limit, all of the
/// user's tokens are revoked. Never change this value once data exists, or
/// replicas will diverge.
inline constexpr std::size_t ended_tokens_max = 64;
/// Maximum login sessions per user. Above this limit, an old session is
/// revoked, preferably one with the same user agent and no push device.
inline constexpr changed_limit sessions_max{0, 3, 100};
/// The token lifetime when a full disk prevents recording a new login session.
/// The client then renews the token, which records the session if space is
/// available.
inline constexpr auto unlisted_token_lifetime = 15min;
/// A login session's `User-Agent` is truncated to this length.
inline constexpr std::size_t session_agent_bytes_max = 200;
/// How many users one step of the background scan for expired login sessions
/// reads, and the pause after each full scan of a shard.
inline constexpr std::size_t session_step_users = 64;
inline constexpr auto session_expiry_pause = 6h;
/// The capacity of each password hashing queue: one for unauthenticated
/// clients, and one for logged-in users. When a queue is full, the caller with
/// the most queued requests receives `unavailable` for their newest request.
inline constexpr std::size_t passwords_waiting_max = 256;
/// Maximum time in the password hashing queue. Exceeding the limit returns
/// `unavailable`.
inline constexpr auto password_turn_time = 15s;
/// Maximum password size before normalisation, which can shrink it by a factor
/// of four. Longer passwords are rejected or treated as incorrect.
inline constexpr std::size_t password_typed_bytes_max = 1024;
/// Failed logins allowed per user and IP prefix before back-off starts. Each
/// further failure doubles the delay. Attempts during the delay return
/// `rate_limited`.
inline constexpr std::uint32_t wrong_passwords_free = 5;
inline constexpr auto wrong_password_pause_min = 1s;
inline constexpr auto wrong_password_pause_max = 60s;
/// Failed logins allowed per user across all IP addresses. Above this limit,
/// each address gets only one attempt before back-off starts.
inline constexpr std::uint32_t wrong_passwords_crowd = 50;
/// Failed login counts expire this long after the last failure.
inline constexpr auto wrong_passwords_kept = 15min;
/// Maximum (user, IP address) pairs whose failed logins are tracked. Above this
/// limit, an arbitrary pair is evicted.
inline constexpr std::size_t wrong_passwords_max = 64 * 1024;
/// Rate limit on audit log lines for unauthenticated failures, per IP prefix.
/// Further failures are only counted. Prefixes are hashed into `audit_buckets`
/// limiters, which bounds the total. The bucket count is prime because prefixes
/// end in zero bits.
inline constexpr std::uint32_t audit_failures_per_minute = 20;
inline constexpr std::size_t audit_buckets = 31;

/// Default and maximum lifetime of an activation link, which lets its recipient
/// claim a specific username or imported account.
inline constexpr auto activation_default = std::chrono::days{7};
inline constexpr auto activation_max = std::chrono::days{365};
/// Lifetime of password reset links, and of the setup link that creates an
/// operator account. Expired links return `forbidden`.
inline constexpr auto access_link_lifetime = 24h;
/// Maximum size of the code in an initial setup link or password reset link.
/// Longer codes are invalid.
inline constexpr std::size_t access_code_bytes_max = 256;
/// For this long after a password reset, clients are notified of it when they
/// connect.
inline constexpr auto reset_notice_time = std::chrono::days{30};
/// Maximum external JWT issuers, and keys per issuer. More are rejected.
inline constexpr std::size_t jwt_issuers_max = 16;
inline constexpr std::size_t jwt_keys_max = 16;
/// How far an external issuer's clock may be ahead of ours.
inline constexpr auto jwt_clock_skew = 60s;

} // namespace caucus::limits
