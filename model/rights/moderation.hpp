// Rules for read-only conversations, member timeouts and hidden history
// (docs/internals/decisions/0014-conversation-log.md).
#pragma once

#include "model/conversations/message.hpp"

#include <algorithm>

namespace caucus {

[[nodiscard]] inline bool is_read_only_for(const conversation_row& conv,
                                           member_role role) {
  const auto mode = policy_of(conv).read_only;
  return mode == read_only_mode::all
         || (mode == read_only_mode::members && role == member_role::member);
}

/// The permissions that a member loses while timed out, or in a read-only
/// conversation. Deleting messages and leaving remain allowed.
[[nodiscard]] inline right_set withheld_rights(const conversation_row& conv,
                                               member_role role,
                                               unix_ms muted_until_ms,
                                               unix_ms now_ms) {
  const bool is_muted = now_ms < muted_until_ms;
  if (!is_muted && !is_read_only_for(conv, role))
    return no_rights;
  const right_set writing{right::send,   right::edit,   right::react,
                          right::pin,    right::upload, right::custom,
                          right::stream, right::cancel, right::mention_all};
  // Adding a member posts a system message, so it counts as writing. Admins may
  // still add members to a read-only group.
  return is_muted || role == member_role::member ? writing | right::invite
                                                 : writing;
}

/// Whether the group is empty, so that the next user to join would become its
/// owner. False for backend-managed groups, whose owners the backend assigns.
[[nodiscard]] inline bool is_abandoned(const conversation_row& group) {
  return group.member_count == 0 && !is_named(group.conv);
}

/// Restricts `conv` to the history that `member` may see. Every read on behalf
/// of a member must use the result, in which hidden messages look like expired
/// ones.
[[nodiscard]] inline conversation_row seen_by(conversation_row conv,
                                              const member_row& member) {
  conv.first_seq = std::max(conv.first_seq, member.first_seq);
  // Keep the latest sequence number (`head`) consistent with `first_seq`,
  // because the member may have joined after `conv` was read from storage.
  conv.head = std::max(conv.head, previous_seq(conv.first_seq));
  std::erase_if(conv.pins, [&](auto seq) { return seq < conv.first_seq; });
  return conv;
}

} // namespace caucus
