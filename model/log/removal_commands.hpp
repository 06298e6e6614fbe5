// Raft commands for account deletion (decision 0034), in execution order. A
// "sweep" scans one shard for the deleted user's data. See command.hpp for the
// compatibility rules.
#pragma once

#include "model/conversations/message.hpp"
#include "support/type_list.hpp"

namespace caucus {

/// Clears and disables the account, and starts deleting the user's data in this
/// shard. Changes nothing for an already deleted user, unless their messages
/// were kept and are now to be erased. Fails with `user_not_found`, or with
/// `forbidden` if the user is an operator or belongs to an API key.
struct remove_user {
  static constexpr unsigned wire_id = 82;

  user_id user{};
  removal_mode mode = removal_mode::keep;
  unix_ms now_ms = 0;
  /// True if the account deletion is being replayed after a restore from backup
  /// (`restore --erasures`). The command is then never rejected, and all shards
  /// repeat the deletion.
  bool is_replay = false;
  /// True if users delete their own account. Releases before 1.3 keep abuse
  /// reports about an erased user only in this case.
  bool by_self = false;
};

/// Schedules a scan of this shard for a deleted user's data, and immediately
/// deletes the rows that can be found without scanning.
struct start_sweep {
  static constexpr unsigned wire_id = 83;

  user_id user{};
  removal_mode mode = removal_mode::keep;
  std::string identity{}; // the user's SSO identity, if any
  unix_ms now_ms = 0;
  bool by_self = false; // the user deleted their own account
};

/// The placeholder for an erased reaction. Clients may assume that reactions
/// are never empty.
inline constexpr const char* blank_reaction_text = "-";

/// Erases which reaction a user added, or which button they clicked, from the
/// conversation event at `seq`.
struct blank_reaction {
  static constexpr unsigned wire_id = 84;

  conv_id conv{};
  message_seq seq{};
  unix_ms now_ms = 0;
};

/// Records in the user's shard that `shard` has finished deleting the user's
/// data. Like `finish_sweep`, does nothing if the choice to keep or erase the
/// user's messages (`mode`) has changed in the meantime.
struct note_sweep {
  static constexpr unsigned wire_id = 85;

  user_id user{};
  removal_mode mode = removal_mode::keep;
  shard_id shard{};
  unix_ms now_ms = 0;
};

/// Ends this shard's scan for a deleted user's data, by deleting the task that
/// `start_sweep` stored. Without a `user`, ends the scan for users who were
/// erased before cluster version 6.
struct finish_sweep {
  static constexpr unsigned wire_id = 86;

  user_id user{};
  removal_mode mode = removal_mode::keep;
};

using commands_of_removals = type_list<remove_user, start_sweep, blank_reaction,
                                       note_sweep, finish_sweep>;

} // namespace caucus
