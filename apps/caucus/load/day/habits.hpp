// All assumptions of the scenario `day`: whom people know, and how often they
// act. They describe the busiest hour, in which everybody has the page open.
// They are our estimates, not a recording, and they err on the busy side. After
// a change here, figures cannot be compared with older ones.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>

namespace caucus::cli::habits {

/// People talk only within their company. So one person causes the same work
/// however many there are, and a figure for one core can be multiplied.
inline constexpr std::size_t company_size = 300;

/// A kind of conversation.
struct circle {
  std::size_t members;
  double share;        // of all messages, in percent
  std::size_t history; // messages that exist before the run
};

/// Most messages go to one person, and most of those to the same few people.
inline constexpr circle direct{2, 60, 2};
inline constexpr std::size_t partners = 6;

/// Everybody is in one group of each size. The larger a group, the less each
/// member writes. All in all, a message has about ten receivers. The larger
/// groups have more history than one screen, so that people can scroll.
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
  double per_hour; // for each person, at random times
};

inline constexpr std::array<habit, 7> rates{{
  // Opens a conversation, types and sends. That is a whole day's messages in
  // one hour, as in a lively exchange.
  {action::write, 60},
  // Opens a conversation with unread messages. People read more often than they
  // write. New messages in the open conversation are read at once.
  {action::read, 120},
  // Loads older messages, if there are any: after one in ten of those visits.
  {action::scroll, 12},
  // Searches all own conversations for one word. It is rare, but expensive.
  {action::search, 2},
  // Turns to another window, until the next action: 20 s on average.
  {action::look_away, 20},
  // Loses the connection and resumes, as a phone does on the move.
  {action::roam, 12},
  // Closes the page, and later opens it with nothing in memory.
  {action::leave, 2},
}};

/// A short sentence takes this long, so the page says twice that somebody
/// types.
inline constexpr double typing_seconds = 4;
/// The time to change from one network to another.
inline constexpr double roaming_seconds = 2;
/// Long enough for others to see the person go offline. With roaming, 2 % of
/// the people are away at any time.
inline constexpr double absence_seconds = 30;

/// The body has 100 bytes as JSON, as in the other scenarios.
inline constexpr std::size_t text_bytes = 89;
/// The words follow Zipf's law, so that the search index has real work.
inline constexpr double vocabulary = 20'000;

} // namespace caucus::cli::habits
