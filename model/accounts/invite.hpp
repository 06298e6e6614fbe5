// Invite links: what is stored, and when a link works
// (docs/internals/decisions/0055-invite-links-and-reports.md).
#pragma once

#include "model/accounts/registration.hpp"
#include "model/accounts/stored_secret.hpp"
#include "model/conversations/message.hpp"

namespace caucus {

/// A code is the id of its link, followed by 60 secret bits. No two of its
/// letters look alike, so people can type it.
inline constexpr std::string_view invite_alphabet
  = "0123456789abcdefghjkmnpqrstvwxyz";
inline constexpr std::size_t invite_code_size = 20;
inline constexpr std::size_t invite_id_size = 8;

/// Names a link in keys, lists and cursors, but lets nobody in.
[[nodiscard]] inline std::string invite_id(std::string_view code) {
  return std::string{code.substr(0, invite_id_size)};
}

[[nodiscard]] bool valid_invite_code(std::string_view code) noexcept;

/// That of the link's group, or else that of its creator. The id is enough.
[[nodiscard]] shard_id shard_of_invite(std::string_view code) noexcept;

enum class invite_state : std::uint8_t {
  active = 0,
  used = 1,
  expired = 2,
  revoked = 3, // also: the group is gone, or the creator has lost the right
  last = revoked,
};

[[nodiscard]] constexpr std::string_view
to_string(invite_state state) noexcept {
  return name_in({"active", "used", "expired", "revoked"}, state);
}

/// One sentence for whoever has opened the link.
[[nodiscard]] std::string describe(invite_state state);

inline constexpr const char* unknown_invite_text
  = "This invite link does not exist. Check that you copied the whole link.";

/// A use that is counted already, while another shard creates the account.
struct invite_reservation {
  user_id user{};
  /// Only this attempt may give the use back. 0: none, because several share
  /// it.
  std::uint64_t attempt = 0;
};

struct invite_row {
  /// Only the id is stored. 1.0.0-rc.1 has stored all of it, and no `secret`.
  std::string code{};
  conv_id conv{}; // empty: the link leads to the server
  user_id creator{};
  unix_ms created_ms = 0;
  unix_ms expires_ms = 0;     // 0: never
  std::uint32_t max_uses = 0; // 0: no limit
  /// The creator has used the rights of a service or of a server's admin.
  bool privileged = false;
  key_list provenance{};
  /// Tells the group from a later one with the same id.
  message_seq group_start{};
  std::uint32_t uses = 0;
  bool revoked = false;
  std::vector<invite_reservation> reservations{};
  std::optional<stored_secret> secret{};

  static constexpr std::tuple added_fields{added_field{&invite_row::secret, 3}};

  [[nodiscard]] bool has_group() const noexcept {
    return !conv.value().empty();
  }
  [[nodiscard]] bool is_reserved_for(const user_id& user) const;
};

/// What else the link's own shard knows about it.
struct invite_facts {
  const conversation_row* group = nullptr; // null: there is none
  const member_row* creator = nullptr;     // null: not in the group
  bool is_fenced = false;    // a key of its `provenance` was revoked
  bool has_sanctions = true; // false below `version_1_0`
};

/// The state as far as the link's own shard can tell.
[[nodiscard]] invite_state state_of(const invite_row& invite,
                                    const invite_facts& facts, unix_ms now);

/// A link is not used up for somebody whose use it has counted already.
[[nodiscard]] bool admits(const invite_row& invite, invite_state state,
                          const user_id& user);

/// The options `--registration` and `--invites`. Their rules need the creator's
/// account, which is in another shard, so apply cannot check them.
struct invite_policy {
  registration mode = registration::open;
  bool members_invite = false;
  bool sign_on_needs_invite = false; // `invite=true` in `--oidc`

  /// Whether this role may invite people to the server.
  [[nodiscard]] bool may_invite(user_role role) const noexcept;
  /// Whether a link by this role creates accounts with a password.
  [[nodiscard]] bool may_register(user_role role) const noexcept;
  /// Whether the creator still has the rights that the link needs.
  [[nodiscard]] bool allows(const invite_row& invite,
                            const user_row& creator) const noexcept;
};

} // namespace caucus
