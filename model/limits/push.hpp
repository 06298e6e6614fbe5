// Limits of push notifications.
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>

namespace caucus::limits {

using namespace std::chrono_literals;

/// Devices of one user. Beyond: `too_large`.
inline constexpr std::size_t push_devices_max = 20;
/// Bytes of a device's address and a webhook's secret. Beyond: `bad_request`.
inline constexpr std::size_t push_target_bytes_max = 2048;
inline constexpr std::size_t push_secret_bytes_max = 128;
inline constexpr std::size_t push_secret_bytes_min = 16;
/// Time from a message to the first check of who lacks it. By then connected
/// clients have confirmed it, and messages in a row become one push.
inline constexpr auto push_delay = 1s;
/// A conversation pauses this long for each member that it told of a message:
/// each costs a log entry, and thousands of a busy group may be away.
inline constexpr auto push_member_rest = 20ms;
inline constexpr std::chrono::milliseconds push_rest_max = 100s;
/// The pause between two pages of one conversation's members.
inline constexpr auto push_page_pause = 50ms;
/// How long the node waits for an online user to confirm a message, as the
/// connection may be lost unnoticed. Then the message counts as received.
inline constexpr auto push_patience = 90s;
/// How often the node checks such a user in the meantime.
inline constexpr auto push_recheck = 5s;
/// The same for members of large groups, who never confirm.
inline constexpr auto held_push_recheck = 30s;
/// Their pushes that wait in a node's memory. Beyond: they wait on disk.
inline constexpr std::size_t held_pushes_max = 32 * 1024;
/// Rows read from a shard, and members of a conversation told, at a time.
inline constexpr std::size_t push_page = 64;
/// Pushes that a node works on or will try again. Beyond: they wait on disk.
inline constexpr std::size_t push_jobs_max = 4096;
/// How many of them may wait for another try, so that a failing service does
/// not hold up the others. Beyond: a push that fails is given up at once.
inline constexpr std::size_t push_waiting_max = push_jobs_max / 2;
/// Requests under way. Each uses a socket or two. Beyond: they wait.
inline constexpr std::size_t push_requests_max = 64;
/// Requests that wait or are under way: more than a dozen users can have.
/// Beyond: further pushes wait on disk.
inline constexpr std::size_t push_backlog_max = 512;
/// Requests for one user, whose devices may all be dead. One push to many
/// devices may exceed this. Beyond: the user's other conversations wait.
inline constexpr std::size_t push_user_requests_max = 8;
/// Pauses between tries, and tries. Beyond: given up until the next message.
inline constexpr auto push_retry_min = 2s;
inline constexpr auto push_retry_max = 30min;
inline constexpr std::uint32_t push_tries_max = 16;
/// Time for one request, and the bytes that are read of its answer.
inline constexpr auto push_timeout = 15s;
inline constexpr std::size_t push_answer_bytes_max = 16 * 1024;
/// Given-up pushes that an operator can still see. Beyond: the oldest goes.
inline constexpr std::size_t push_dead_max = 100;
/// Given-up pushes that are stored for each user. Beyond: the oldest goes.
inline constexpr std::size_t push_failures_max = 20;
/// The stored reason of each. Beyond: it is cut.
inline constexpr std::size_t push_reason_bytes_max = 120;

} // namespace caucus::limits
