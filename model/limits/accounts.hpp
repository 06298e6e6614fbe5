// Limits of passwords, tokens and activation links.
#pragma once

#include "support/version_marks.hpp"

#include <chrono>
#include <cstddef>
#include <cstdint>

namespace caucus::limits {

using namespace std::chrono_literals;

/// How long the token of an SSO login is valid, and at most that of a back end.
inline constexpr auto token_lifetime = std::chrono::hours{24 * 7};
/// The setting `session-lifetime`, for the tokens of password logins.
inline constexpr auto session_lifetime_default = std::chrono::days{30};
inline constexpr auto session_lifetime_min = 1h;
inline constexpr auto session_lifetime_max = std::chrono::days{365};
/// How long after a login an admin may grant access or reconfigure the server.
/// Beyond: `forbidden`, with the reason `login_too_old`.
inline constexpr auto admin_login_age_max = 5min;
/// Keys in `token.key`: one for each rotation. Beyond: `too_large`.
inline constexpr std::size_t token_keys_max = 1000;
/// Old secrets that are valid beside the newest: of tokens, of one service, or
/// of one webhook. Beyond: a rotation that keeps them gets `too_large`.
inline constexpr std::size_t old_secrets_max = 8;
/// How long a new key of tokens may take to reach a node. Beyond: the operator
/// is told that the node lacks it.
inline constexpr auto token_key_spread_time = 5s;
/// Revocations that an I/O thread remembers, for a `hello` whose token was
/// checked just before it was revoked. Beyond: the oldest is forgotten.
inline constexpr std::size_t revocations_kept_max = 1024;
/// Tokens of one user that were revoked one by one. Beyond: all are revoked.
/// Never change this once data exists: all replicas must count alike.
inline constexpr std::size_t ended_tokens_max = 64;
/// Logins of one user. Beyond: an old one is ended, if possible one of the same
/// program, and without a push device.
inline constexpr changed_limit logins_max{0, 3, 100};
/// How long a token is valid if the disk had no room to list its login. Beyond:
/// the client renews it, which lists the login if there is room by then.
inline constexpr auto unlisted_token_lifetime = 15min;
/// Bytes of a login's `User-Agent`. Beyond: the rest is cut off.
inline constexpr std::size_t login_agent_bytes_max = 200;
/// Users whom one step checks for expired logins, and the pause after a shard's
/// last one.
inline constexpr std::size_t login_step_users = 64;
inline constexpr auto login_expiry_pause = 6h;
/// Passwords of strangers, and of logged-in users, that wait to be hashed.
/// Beyond: whoever has most of them gets `unavailable` for the newest one.
inline constexpr std::size_t passwords_waiting_max = 256;
/// How long a password waits at most. Beyond: `unavailable`.
inline constexpr auto password_turn_time = 15s;
/// Bytes of a password as it was typed. The form that is hashed can be up to
/// four times shorter. Beyond: the password is wrong, or refused.
inline constexpr std::size_t password_typed_bytes_max = 1024;
/// Wrong passwords for one user that a site may send without a pause. Each
/// further one doubles the pause; a try during the pause is `rate_limited`.
inline constexpr std::uint32_t wrong_passwords_free = 5;
inline constexpr auto wrong_password_pause_min = 1s;
inline constexpr auto wrong_password_pause_max = 60s;
/// The same for all addresses together. Beyond: one for each address.
inline constexpr std::uint32_t wrong_passwords_crowd = 50;
/// Wrong passwords are forgotten this long after the last one.
inline constexpr auto wrong_passwords_kept = 15min;
/// Pairs of user and address that are counted. Beyond: some pair is forgotten.
inline constexpr std::size_t wrong_passwords_max = 64 * 1024;
/// Audit lines about unauthenticated failures of one client IP prefix. Beyond:
/// they are only counted. All prefixes share `audit_buckets` such limits, which
/// bounds the total. That number is prime, because prefixes end in zero bits.
inline constexpr std::uint32_t audit_failures_per_minute = 20;
inline constexpr std::size_t audit_buckets = 31;
/// How long an activation link is valid: the default, and the longest time.
inline constexpr auto activation_default = std::chrono::days{7};
inline constexpr auto activation_max = std::chrono::days{365};
/// How long a setup link and a reset link are valid. Beyond: `forbidden`.
inline constexpr auto access_link_lifetime = 24h;
/// Bytes of the code in such a link. Beyond: the link is not valid.
inline constexpr std::size_t access_code_bytes_max = 256;
/// How long `hello` tells a user who has reset the password.
inline constexpr auto reset_notice_time = std::chrono::days{30};
/// External issuers, and the keys of each. Beyond: refused.
inline constexpr std::size_t jwt_issuers_max = 16;
inline constexpr std::size_t jwt_keys_max = 16;
/// How far an external issuer's clock may be ahead of ours.
inline constexpr auto jwt_clock_skew = 60s;

} // namespace caucus::limits
