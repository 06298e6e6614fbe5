// The log's commands that remove a person (decision 0066), in the order of
// their use. The rules at the top of command.hpp hold here too.
#pragma once

#include "model/conversations/message.hpp"
#include "support/type_list.hpp"

namespace caucus {

/// Empties and closes the account, and starts a sweep of the user's shard.
/// `fresh` is false for a removed user, unless `erase` follows `keep`.
/// `user_not_found`. `forbidden`: the user is an operator, or belongs to a key.
struct remove_user {
  static constexpr unsigned wire_id = 82;

  user_id user{};
  removal_mode mode = removal_mode::keep;
  unix_ms now_ms = 0;
  /// From `restore --erasures`: never refused, and all shards sweep again.
  bool is_replay = false;
  /// The person has asked. Reports about them stay open, or anybody could
  /// destroy the evidence against themselves.
  bool by_self = false;
};

/// Asks a shard for a sweep, and deletes those rows that need no search.
struct start_sweep {
  static constexpr unsigned wire_id = 83;

  user_id user{};
  removal_mode mode = removal_mode::keep;
  std::string identity{}; // of single sign-on. Empty: none
  unix_ms now_ms = 0;
  bool by_self = false; // as in `remove_user`
};

/// Not empty, because clients may rely on that.
inline constexpr const char* blank_reaction_text = "-";

/// Replaces the text of the `reaction_entry` at `seq`, or empties the action of
/// the `click_entry` there.
struct blank_reaction {
  static constexpr unsigned wire_id = 84;

  conv_id conv{};
  message_seq seq{};
  unix_ms now_ms = 0;
};

/// Tells the user's shard that `shard` has finished. This command and the next
/// do nothing if the mode has changed in the meantime.
struct note_sweep {
  static constexpr unsigned wire_id = 85;

  user_id user{};
  removal_mode mode = removal_mode::keep;
  shard_id shard{};
  unix_ms now_ms = 0;
};

/// Deletes the row that `start_sweep` has written.
struct finish_sweep {
  static constexpr unsigned wire_id = 86;

  user_id user{};
  removal_mode mode = removal_mode::keep;
};

using commands_of_removals = type_list<remove_user, start_sweep, blank_reaction,
                                       note_sweep, finish_sweep>;

} // namespace caucus
