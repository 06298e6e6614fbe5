// The workload model of the `day` scenario: who talks to whom, and how often.
// It describes the peak hour, when every user has the web client open. The
// values are estimates rather than measurements, and err on the busy side.
// Changing them makes results incomparable with earlier runs.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>

namespace caucus::cli::habits {

/// Users talk only within their company. The work per user is therefore
/// constant, and a per-core result can be extrapolated.
inline constexpr std::size_t company_size = 300;

/// With `--push-url`, only one user in ten is online. The conversations stay
/// the same, so most recipients of a message get a push notification.
inline constexpr std::size_t users_per_online_user = 10;
/// Close colleagues are online at the same time. With five consecutive users
/// online, every kind of conversation has both online and offline recipients.
inline constexpr std::size_t online_together = 5;
static_assert(company_size % (online_together * users_per_online_user) == 0);

/// A kind of conversation in the simulated workload, with its size and traffic.
struct circle {
  std::size_t members;
  double share;        // percentage of all messages sent
  std::size_t history; // messages that exist before the run
};

/// Most messages are direct messages, and go to the same few partners.
inline constexpr circle direct{2, 60, 2};
inline constexpr std::size_t partners = 6;

/// Each user is in one group of each size, and writes less in larger groups. A
/// message has about ten recipients on average. The larger groups have more
/// than one screen of history, so that users can scroll.
inline constexpr std::array<circle, 5> groups{{{4, 20, 4},
                                               {10, 10, 10},
                                               {30, 6, 64},
                                               {100, 3, 128},
                                               {company_size, 1, 128}}};

enum class action : std::uint8_t {
  write,
  read,
  scroll,
  search,
  look_away,
  roam,
  leave
};

struct habit {
  action does;
  double per_hour; // per user, at random times
};

inline constexpr std::array<habit, 7> rates{{
  // Opens a conversation, types and sends. The rate models a lively exchange: a
  // typical day's messages in one hour.
  {action::write, 60},
  // Opens a conversation with unread messages. Users read more often than they
  // write. New messages in the open conversation are read immediately.
  {action::read, 120},
  // Loads older messages, if there are any, once per ten `read` actions.
  {action::scroll, 12},
  // Searches all of the user's conversations for a word. Rare, but expensive.
  {action::search, 2},
  // Switches to another window until the next action, 20 s later on average.
  // Simulates the expensive case, a web client that reports every window switch
  // because it has no grace period.
  {action::look_away, 20},
  // Loses the connection and resumes, like a phone that changes networks.
  {action::roam, 12},
  // Closes the web client, and later reopens it with an empty cache.
  {action::leave, 2},
}};

/// The time to type a short sentence. It produces two typing events.
inline constexpr double typing_seconds = 4;
/// With `--edits`: the fraction of messages that their author corrects, and how
/// long after sending them.
inline constexpr double edited_share = 0.1;
inline constexpr double edit_seconds = 5;
/// How long a simulated phone is offline while it changes networks.
inline constexpr double roaming_seconds = 2;
/// How long a user keeps the web client closed: long enough to appear offline.
/// Including network changes, 2 % of the users are disconnected at any time.
inline constexpr double absence_seconds = 30;

/// The length of a message's text. It makes the JSON body 100 bytes, as in the
/// other scenarios.
inline constexpr std::size_t text_bytes = 89;
/// The number of distinct words in messages. Their frequencies follow Zipf's
/// law, so that the search index has real work.
inline constexpr double vocabulary = 20'000;

} // namespace caucus::cli::habits
