// Limits of push notifications.
#pragma once

#include "support/version_marks.hpp"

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
/// Bytes of an outbound request's answer, with all headers and framing, beyond
/// twice the limit of its body. Beyond: the request fails.
inline constexpr std::size_t answer_framing_bytes_max = 256 << 10;
/// Bytes of a device's `notification_body`. Beyond: `bad_request`.
inline constexpr std::size_t push_body_bytes_max = 200;
/// Time from a message to the check for whom it is meant. Messages in a row
/// become one push.
inline constexpr auto push_delay = 1s;
/// A conversation pauses this long for each member that it told of a message:
/// each costs a log entry, and thousands of a busy group may be away.
inline constexpr auto push_member_rest = 20ms;
inline constexpr std::chrono::milliseconds push_rest_max = 100s;
/// The pause between two pages of one conversation's members.
inline constexpr auto push_page_pause = 50ms;
/// The pusher's longest timer.
inline constexpr auto push_recheck = 5s;
/// How often it compares a pause with the wall clock, which may jump.
inline constexpr auto push_pause_recheck = 60s;
/// A user's first device gets no push for older messages. Clocks differ.
inline constexpr auto push_backdate = 60s;
/// Entries that the search for an unread message steps over, such as those of
/// blocked people. Beyond: it finds only mentions and replies in threads.
inline constexpr std::size_t alert_search_max = 256;
/// Closes of streamed messages that a conversation remembers for pushes.
/// Beyond: the oldest is forgotten.
inline constexpr changed_limit listed_closes_max{0, 3, 8};
/// Bytes of a message's text in a push. Beyond: it is cut.
inline constexpr std::size_t push_text_bytes_max = 300;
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
