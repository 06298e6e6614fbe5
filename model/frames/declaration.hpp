// Static metadata for client commands. It determines each command's routing,
// authorisation, ordering and audit logging, and is also the source of
// docs/reference/permissions.md.
#pragma once

#include "model/contract/schemas.hpp"
#include "model/conversations/message.hpp"

#include <cstddef>
#include <cstdint>
#include <string_view>

namespace caucus {

/// Where a command runs.
enum class runs_at : std::uint8_t {
  connection,   // the connection actor; no `as`, and not over HTTP
  conversation, // the actor of the conversation that the command names
  own_user,     // the sender's shard
  named_user,   // the shard of the command's `user`
  all_shards,
  last = all_shards,
};

/// The role that the sender needs in the conversation; "admin" includes owners.
/// The state machine enforces this, because only it sees the effect of all
/// earlier role changes.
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
  /// Revokes access or deletes data. Allowed even when the disk is full.
  takes_away,
  last = takes_away,
};

/// Which of a connection's commands for the same conversation or user may be in
/// flight concurrently. All other commands wait for earlier ones to complete.
enum class overlaps : std::uint8_t {
  never,
  with_reads,
  /// Messages and typing indicators may be in flight together. Each message
  /// names its predecessor to preserve the order (`append_message::follows`),
  /// and the order of typing indicators does not matter.
  with_sends,
  /// Appends to a streamed message may be in flight together, because their
  /// byte offsets define the order.
  with_appends,
  /// Read and delivery receipts may start while messages are in flight. Later
  /// commands do not wait for them, because the leader may delay receipts to
  /// batch them.
  with_later_commands,
  /// The command waits for all earlier commands, as for `never`, and even for
  /// in-flight read and delivery receipts.
  not_even_marks,
  last = not_even_marks,
};

/// When a command is audit-logged. A command whose fields decide that declares
/// its strictest rule, and also defines `audited audit_rule() const`.
enum class audited : std::uint8_t {
  /// Audit-logged whenever it uses admin or service privileges. Not for a
  /// command that grants access.
  always,
  /// Audit-logged, except for an API client's reads and its actions on its own
  /// behalf, which only increment a metric.
  unless_service,
  /// Never audit-logged. For commands that read no user data and that clients
  /// poll automatically.
  never,
  everyone, // audit-logged for every role
  /// Grants access that outlasts the caller's session. Audit-logged for every
  /// role, and runs only once its record is on disk.
  grant,
  service_grant, // like `grant`, but only if a service acts for a user
  /// Logs a user in. Waits for its record, but also works on a full disk.
  login,
  last = login,
};

/// The static metadata of a client command. No field has a default, so the
/// compiler warns if a command leaves one out.
struct declaration {
  std::string_view name; // the `op` on the wire
  runs_at where;
  user_role sender; // the minimum server-wide role of the sender
  needs rank;
  effect does;
  /// True if the response is paginated, and so may be hundreds of kilobytes. At
  /// most limits::pages_in_flight_max such commands may be in flight. A command
  /// with larger pages than usual also defines `page_bytes_max`.
  bool is_paged;
  overlaps overlap;
  audited audit;
};

/// Every command struct defines its metadata (`declared`), its response type
/// (`response`), its JSON schema (`describe`, see model/contract/visitor.hpp)
/// and `cost()`. Commands that regular users may send also list their required
/// permissions in `named_rights` (model/rights/needed_rights.cpp).
template <class Command>
concept declared_command = requires(const Command& command) {
  Command::declared.where;
  command.cost().units;
};

template <declared_command Command>
inline constexpr runs_at runs_at_of = Command::declared.where;

/// A command that the connection actor executes as a sequence of other
/// requests. Its struct is never sent to another actor.
template <class Command>
concept compound_command = Command::is_compound;

/// Commands that run in the connection or on all shards normally start at once.
/// An ordered command is queued under its `conv`, or else under the caller. A
/// search thus sees the caller's earlier `conv.add` or `profile.set`.
template <class Command>
concept ordered_command = Command::is_ordered;

/// A command that is ordered against all conversations and users.
template <class Command>
concept barrier_command = Command::is_barrier;

/// A command that starts before the previous one has finished, and keeps its
/// place by naming that command's `cid` (`conv_call::follows`).
template <class Command>
concept pipelined_command = Command::is_pipelined;

} // namespace caucus
