// What each command of a client declares about itself. The node takes a
// command's route, rights, order and audit line from here, and
// docs/reference/permissions.md is made from the same values.
#pragma once

#include "model/contract/schemas.hpp"
#include "model/conversations/message.hpp"

#include <cstddef>
#include <cstdint>
#include <string_view>

namespace caucus {

/// Where a command runs.
enum class runs_at : std::uint8_t {
  session,      // the connection itself: no `as`, and not over HTTP
  conversation, // the actor of the conversation that the command names
  own_user,     // the shard of the user who sends it
  named_user,   // the shard of the command's `user`
  all_shards,
  last = all_shards,
};

/// What a user must be in the conversation. Apply checks this, because only it
/// sees the roles as earlier entries left them. "Admin" includes owners.
enum class needs : std::uint8_t {
  nothing,
  open_group,
  member,
  author,
  author_or_admin,
  admin_unless_open,
  admin,
  owner,
  last = owner,
};

/// What a command does to the stored data.
enum class effect : std::uint8_t {
  reads,
  signals, // stores nothing, or replaces one small row
  stores,
  /// Takes access or data away. Works on a full disk.
  takes_away,
  last = takes_away,
};

/// Which commands of a connection about the same conversation or user may be
/// under way together. All others wait for the answers to earlier ones.
enum class overlaps : std::uint8_t {
  never,
  with_reads,
  /// Messages and typing. Messages keep their order by
  /// `append_message::follows`, and the order of the rest does not matter.
  with_sends,
  /// Their offsets keep appends in order.
  with_appends,
  /// Marks start as sends do. But they may wait at the leader, so later
  /// commands do not wait for their answers.
  with_later_commands,
  /// As `never`, and it waits for marks too.
  not_even_marks,
  last = not_even_marks,
};

/// When a privilege that the command uses leaves a line in the log.
enum class audited : std::uint8_t {
  always,
  /// A service's reads, and what it does in its own name, are only counted.
  unless_service,
  /// The command reads nobody's data, and clients repeat it by themselves.
  never,
  last = never,
};

/// No field has a default, so the compiler warns if a command leaves one out.
struct declaration {
  std::string_view name; // the `op` on the wire
  runs_at where;
  user_role sender; // the lowest role on the server that may send it
  needs rank;
  effect does;
  /// The answer is a page, which may have hundreds of kilobytes. Only
  /// limits::pages_in_flight_max of them may be under way.
  bool is_paged;
  overlaps overlap;
  audited audit;
};

/// Each command has a struct of its own, with `declared`, `answer`, `describe`
/// (model/contract/visitor.hpp) and `cost()`. One that members may send also
/// has `named_rights` (model/rights/needed_rights.cpp).
template <class Command>
concept declared_command = requires(const Command& command) {
  Command::declared.where;
  command.cost().units;
};

template <declared_command Command>
inline constexpr runs_at runs_at_of = Command::declared.where;

/// The connection runs the command as a chain of others, so no other actor gets
/// its struct.
template <class Command>
concept compound_command = Command::is_compound;

} // namespace caucus
