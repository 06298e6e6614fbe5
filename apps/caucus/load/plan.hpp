// Assigns users and conversations to the connections of a load test.
#pragma once

#include "apps/caucus/load/load.hpp"

#include <cstddef>
#include <vector>

namespace caucus::cli {

/// A conversation to create. `users` are indexes into the list of accounts.
struct conversation_plan {
  bool direct = false;
  std::vector<std::size_t> users; // without duplicates
  std::size_t creator = 0;        // index of the creating connection
};

/// A connection that sends messages.
struct speaker_plan {
  std::size_t connection = 0;
  std::size_t conversation = 0;
  /// How many other connections receive this sender's messages.
  std::size_t listeners = 0;
};

struct load_plan {
  std::vector<std::size_t> user_of_connection;
  /// One conversation per connection. Empty if the scenario sends no messages.
  std::vector<std::size_t> conversation_of_connection;
  std::vector<conversation_plan> conversations;
  std::vector<speaker_plan> speakers;
};

/// Assigns users and conversations to connections. The options must have passed
/// `complete`.
///
/// send: connections 2k and 2k+1 share a direct conversation, and both send.
/// fanout, groups, history: every `members` connections form a group with its
/// own users, so a message reaches exactly those connections. Up to four send.
/// idle, storm: no connection sends.
/// day: see day/company.hpp.
[[nodiscard]] load_plan make_plan(const load_options& options);

} // namespace caucus::cli
