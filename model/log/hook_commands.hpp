// Raft commands for incoming webhooks, applied in the group's shard. See
// command.hpp for the compatibility rules.
#pragma once

#include "model/integrations/hook.hpp"
#include "model/rights/user_rights.hpp"
#include "support/type_list.hpp"

namespace caucus {

/// Creates an incoming webhook, unless the creator already has an active one
/// with this name in the group. Fails with `conflict` if another webhook has
/// the name, or with `too_large` at the group's limit.
struct create_hook {
  static constexpr unsigned wire_id = 100;

  hook_row hook{};
  std::optional<user_rights> rights{};
};

/// Deletes an incoming webhook if it belongs to this chat group. The sender
/// must be an admin of the group.
struct revoke_hook {
  static constexpr unsigned wire_id = 101;

  conv_id conv{};
  std::string hook_id{};
  user_id from{};
  bool privileged = false;
  // The current time, to check whether a moderator has timed out the sender. 0
  // skips the check.
  unix_ms now_ms = 0;

  static constexpr std::tuple added_fields{
    added_field{&revoke_hook::now_ms, 3}};
};

/// Records the webhook's most recent error, if the webhook still exists.
struct note_hook_rejection {
  static constexpr unsigned wire_id = 107;
  static constexpr version_number added_in = 3;

  std::string hook_id{};
  std::string reason{};
  unix_ms now_ms = 0;
};

/// Replaces an incoming webhook's plaintext token, as stored by 1.0.0-rc.1,
/// with its hashed and encrypted form.
struct hide_hook_token {
  static constexpr unsigned wire_id = 125;
  static constexpr version_number added_in = 3;

  std::string hook_id{};
  stored_secret secret{};
};

/// Replaces the creator of an incoming webhook, with the permission checks of
/// `create_hook`. Fails with `conflict` unless the creator is still `before`,
/// or if the webhook depends on a revoked API key.
struct adopt_hook {
  static constexpr unsigned wire_id = 231;
  static constexpr version_number added_in = 5;

  conv_id conv{};
  std::string hook_id{};
  user_id before{};
  user_id from{};
  bool privileged = false;
  key_list provenance{};
  std::optional<user_rights> rights{};
  unix_ms now_ms = 0;
};

using commands_of_hooks
  = type_list<create_hook, adopt_hook, note_hook_rejection, revoke_hook,
              hide_hook_token>;

} // namespace caucus
