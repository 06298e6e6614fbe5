// The log's commands about incoming hooks, in the shard of their group. The
// rules at the top of command.hpp hold here too.
#pragma once

#include "model/integrations/hook.hpp"
#include "model/rights/user_rights.hpp"
#include "support/type_list.hpp"

namespace caucus {

/// Changes nothing if the creator has a working hook of this name in the group.
/// `conflict`: another hook has the name. `too_large`: the group has too many.
struct create_hook {
  static constexpr unsigned wire_id = 100;

  hook_row hook{};
  std::optional<user_rights> rights{};
};

/// Deletes the hook, if the group has it. `from` must be one of its admins.
struct revoke_hook {
  static constexpr unsigned wire_id = 101;

  conv_id conv{};
  std::string hook_id{};
  user_id from{};
  bool privileged = false;
  unix_ms now_ms = 0; // to see whether `from` is muted. 0: no mute counts

  static constexpr std::tuple added_fields{
    added_field{&revoke_hook::now_ms, 3}};
};

/// Replaces the last refusal of the hook, if the hook still exists.
struct note_hook_refusal {
  static constexpr unsigned wire_id = 107;
  static constexpr version_number added_in = 3;

  std::string hook_id{};
  std::string reason{};
  unix_ms now_ms = 0;
};

/// Replaces the token that 1.0.0-rc.1 has stored in the clear.
struct hide_hook_token {
  static constexpr unsigned wire_id = 125;
  static constexpr version_number added_in = 3;

  std::string hook_id{};
  stored_secret secret{};
};

using commands_of_hooks
  = type_list<create_hook, note_hook_refusal, revoke_hook, hide_hook_token>;

} // namespace caucus
