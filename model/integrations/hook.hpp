// Incoming hooks: what is stored, and when a hook works
// (docs/internals/decisions/0072-incoming-hooks.md).
#pragma once

#include "model/accounts/stored_secret.hpp"
#include "model/conversations/message.hpp"
#include "support/version_marks.hpp"

namespace caucus {

inline constexpr std::string_view hooks_prefix = "/hooks/";

/// A token is the id of its hook, followed by 103 secret bits. It has only the
/// letters a-z and at most 32 of them, because some tools check its form.
inline constexpr std::size_t hook_token_size = 32;
inline constexpr std::size_t hook_id_size = 10;

inline constexpr const char* hook_admins_text
  = "only a group's owners and admins may manage incoming webhooks";
inline constexpr const char* unknown_hook_text
  = "this incoming webhook does not exist, or was revoked";
inline constexpr const char* inactive_hook_text
  = "the creator of this incoming webhook no longer has the required "
    "permissions: create a new webhook";

struct hook_row {
  /// Only the id is stored. 1.0.0-rc.1 has stored all of it, and no `secret`.
  std::string token{};
  conv_id conv{};
  std::string name{}; // unique in its group
  user_id creator{};
  unix_ms created_ms = 0;
  /// The creator has used the rights of a service or of a server's admin.
  bool privileged = false;
  key_list provenance{};
  /// When a post was last refused, and why. Tools rarely show the answer.
  unix_ms refused_ms = 0;
  std::string refusal{};
  std::optional<stored_secret> secret{};

  static constexpr std::tuple added_fields{
    added_field{&hook_row::refused_ms, 3}, added_field{&hook_row::refusal, 3},
    added_field{&hook_row::secret, 3}};

  [[nodiscard]] std::string id() const { return token.substr(0, hook_id_size); }

  /// Whether the creator still has the role that the hook needs. Null: the
  /// creator is not in the group.
  [[nodiscard]] bool is_backed_by(const member_row* member) const noexcept;
  /// The same for the creator's account, which is in another shard.
  [[nodiscard]] bool is_backed_by(const user_row& account) const noexcept;
};

[[nodiscard]] bool valid_hook_token(std::string_view token) noexcept;

/// That of the hook's group. The id is enough.
[[nodiscard]] shard_id shard_of_hook(std::string_view token) noexcept;

/// The `from` of a hook's messages: `hook~ID`. Nobody can register such a name.
[[nodiscard]] user_id hook_author(const std::string& id);

/// The reverse. Empty: `author` has another form.
[[nodiscard]] std::string hook_id_in(const user_id& author);

/// Ends the `from` of imported messages of programs, such as `builds~bot`.
inline constexpr std::string_view program_suffix = "~bot";

/// Whether this is a hook or such a program. Nobody may log in as one.
[[nodiscard]] bool is_program_author(const user_id& author);

} // namespace caucus
