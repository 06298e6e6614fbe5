// Decides which named rights a user has. A `false` of the user or of the
// conversation wins, then a `true` of either, then the default.
#pragma once

#include "model/conversations/message.hpp"

namespace caucus {

/// Travels with a user's command, because the conversation's shard cannot read
/// the user's row. As an empty optional it means: all rights, by default.
struct user_rights {
  right_set withheld{}; // by default, so an override can still give them
  right_overrides overrides{};

  bool operator==(const user_rights&) const = default;
};

/// `denied` is the server's `--deny`. Admins and services have all rights.
[[nodiscard]] std::optional<user_rights> rights_of_user(const user_row& user,
                                                        right_set denied);

/// The rights outside any conversation.
[[nodiscard]] right_set own_rights(const std::optional<user_rights>& user);

/// The rights in `conv`. A service or an admin who is `privileged` has all.
[[nodiscard]] right_set rights_in(const conversation_row& conv,
                                  const std::optional<user_rights>& user,
                                  bool privileged);

/// The rights that this role can never use in `conv`.
[[nodiscard]] right_set rights_beyond_role(const conversation_row& conv,
                                           member_role role);

/// In a large group, a plain member has `mention_all` only by an override.
[[nodiscard]] right_set
rights_beyond_size(const conversation_row& conv, member_role role,
                   const std::optional<user_rights>& user);

} // namespace caucus
