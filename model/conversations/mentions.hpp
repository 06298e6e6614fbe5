// Whom a message mentions (docs/internals/decisions/0113-mentions.md).
#pragma once

#include "model/conversations/entry.hpp"

namespace caucus {

/// Whether the message names the user, replies to them, or addresses all
/// members. Nobody mentions themselves.
[[nodiscard]] bool mentions_user(const conv_entry& entry, const user_id& user);

/// The member's own unread mentions and those of all members, the oldest first.
[[nodiscard]] author_list unread_mentions(const conversation_row& conv,
                                          const member_row& member);

struct typed_mentions {
  std::vector<user_id> users{}; // apply drops those who are not members
  std::optional<mention_scope> all{};
};

/// Finds the words after an @, except in code and in addresses. The page has
/// the same rules in web/ui/mentions.js. Apply calls this, so another rule
/// needs a cluster version.
[[nodiscard]] typed_mentions find_mentions(std::string_view text);

} // namespace caucus
