// Decides which user each session belongs to and who talks to whom.
#pragma once

#include "apps/caucus/load/load.hpp"

#include <cstddef>
#include <vector>

namespace caucus::cli {

/// A conversation to create. `users` are indexes into the list of accounts.
struct conversation_plan {
  bool direct = false;
  std::vector<std::size_t> users; // without duplicates
  std::size_t creator = 0;        // index of the session that creates it
};

/// A session that sends messages.
struct speaker_plan {
  std::size_t session = 0;
  std::size_t conversation = 0;
  /// How many sessions receive its messages. It does not count itself.
  std::size_t listeners = 0;
};

struct load_plan {
  std::vector<std::size_t> user_of_session;
  /// One conversation of each session. Empty if nobody sends messages.
  std::vector<std::size_t> conversation_of_session;
  std::vector<conversation_plan> conversations;
  std::vector<speaker_plan> speakers;
};

/// Assigns users and conversations to the sessions. `complete` must have
/// accepted the options.
///
/// send: sessions 2k and 2k+1 share a direct conversation, and both send.
/// fanout, groups, history: every `members` sessions form a group with its own
/// users, so a message reaches exactly these sessions; up to four sessions of
/// each group send. idle, storm: nobody sends. day: see day/company.hpp.
[[nodiscard]] load_plan make_plan(const load_options& options);

} // namespace caucus::cli
