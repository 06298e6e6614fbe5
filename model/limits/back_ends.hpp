// Limits of keys and of the commands for back ends, and what happens beyond
// them.
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>

namespace caucus::limits {

/// Service keys of a cluster. Beyond: `too_large`.
inline constexpr std::size_t keys_max = 100;
/// How long a key may be valid. Beyond: `bad_request`. Sessions of keys that
/// never expire end after this time, too.
inline constexpr std::chrono::days key_life_max{3650};
/// Records of what keys have made in one account. Beyond: `too_large`.
inline constexpr std::size_t key_grants_max = 64;
/// For this long, one log entry covers all tokens that a key makes for a user.
inline constexpr std::chrono::days token_grant_time{7};
/// Users that one page of a key's trace looks at. Beyond: the page has `next`.
inline constexpr std::size_t key_trace_users_max = 2000;
/// Bytes of an account's `origin`. Beyond: `bad_request`.
inline constexpr std::size_t origin_bytes_max = 64;

/// What a password hash of `user.put` may cost each time it is checked: about
/// four times as much as our own. Beyond: `bad_request`.
inline constexpr unsigned hash_memory_kib_max = 128 * 1024;
inline constexpr unsigned hash_passes_max = 4;
inline constexpr unsigned hash_lanes_max = 16;
/// Bytes of such a hash. Beyond: `bad_request`.
inline constexpr std::size_t hash_bytes_max = 127;

/// How long `event.list`, and `sync` over HTTP, wait for changes at most.
inline constexpr std::chrono::seconds http_wait_max{30};

/// Bytes of the product's own `data` on a user or a conversation. Beyond:
/// `too_large`.
inline constexpr std::size_t data_bytes_max = 4 * 1024;
/// Messages in one `msg.import`. Beyond: `bad_request`.
inline constexpr std::size_t import_messages_max = 64;
/// The latest time of an imported message, in ms since 1970: in the year 2109.
/// Beyond: `bad_request`.
inline constexpr std::uint64_t import_time_max = std::uint64_t{1} << 42;

/// Bytes of a cursor of the event feed. Beyond: `bad_request`.
inline constexpr std::size_t cursor_bytes_max = 2048;
/// How long after `upgrade finish` unencrypted cursors of `sync` still work.
/// Beyond: `cursor_expired`.
inline constexpr auto plain_cursor_lifetime = std::chrono::hours{24 * 7};
/// Names of events in one `event.list`. Beyond: `bad_request`.
inline constexpr std::size_t event_types_max = 32;

/// Bytes of all answers to one `POST /api/v1/commands`. Beyond: `too_large` for
/// each further page, but not for shorter answers, which may say what changed.
inline constexpr std::size_t answers_bytes_max = 4 * 1024 * 1024;
inline constexpr std::size_t short_answer_bytes_max = 16 * 1024;

// -- incoming hooks -----------------------------------------------------------

/// Beyond: `too_large`. Apply reads it, so another value needs a
/// `changed_limit`.
inline constexpr std::size_t hooks_per_group_max = 20;
/// For each hook on each node, also all at once. Beyond: 429.
inline constexpr std::uint32_t hook_posts_per_minute = 60;
/// Messages that the text of one post may fill. Beyond: one more says that
/// the rest is left out.
inline constexpr std::size_t hook_messages_max = 8;
/// The conversion reads a post once for each level. Beyond: 400.
inline constexpr std::size_t hook_json_depth_max = 16;
/// The conversion of this many bytes costs the hook's creator a unit.
inline constexpr std::size_t hook_bytes_per_unit = 256;
/// Posts that wait for their conversion. Beyond: 503 for the creator with most.
inline constexpr std::size_t hook_posts_waiting_max = 256;
/// Refusals of one hook that a node stores. Beyond: they are only logged.
inline constexpr std::uint32_t hook_refusals_per_minute = 6;

} // namespace caucus::limits
