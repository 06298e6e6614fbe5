// Mentions in messages (docs/internals/decisions/0114-threads-and-mentions.md).
#pragma once

#include "model/conversations/entry.hpp"
#include "model/version.hpp"

namespace caucus {

/// Whether the message mentions `user` by name, replies to them, or mentions
/// all members. Always false for the user's own messages.
[[nodiscard]] bool mentions_user(const conv_entry& entry, const user_id& user);

/// The member's unread mentions, including `@here` and `@everyone`, oldest
/// first.
[[nodiscard]] author_list unread_mentions(const conversation_row& conv,
                                          const member_row& member);

struct typed_mentions {
  std::vector<user_id> users{}; // the state machine drops non-members
  std::optional<mention_scope> all{};
};

/// Extracts @mentions, ignoring code, URLs, email addresses and package names.
/// The web client implements the same rules in web/ui/mentions.js. The state
/// machine calls this function, so changing its behaviour requires a new
/// cluster version.
[[nodiscard]] typed_mentions find_mentions(std::string_view text,
                                           version_number version);

} // namespace caucus
