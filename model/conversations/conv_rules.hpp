// The rules of a conversation that its actor needs too, because it acts without
// a commit. All other rules are in apply alone (decision 0042).
#pragma once

#include "model/conversations/entry.hpp"
#include "model/ids.hpp"
#include "model/snowflake.hpp"

#include <algorithm>

namespace caucus {

/// Whether somebody who is no member may join. The id is the key to an open
/// group, so it must be one that nobody can guess, unless the group is public.
[[nodiscard]] inline bool may_be_joined(const conversation_row& conv) {
  return conv.open && (conv.is_public || is_secret(conv.conv));
}

/// Whether `user`, who is no member yet, may write first in a direct
/// conversation that the other person has created.
[[nodiscard]] inline bool may_write_first(const conversation_row& conv,
                                          const user_id& user) {
  return conv.unannounced && !peer_in(conv.conv, user).value().empty();
}

/// The marks that other members see.
[[nodiscard]] inline mark_pair shown_marks(const member_row& member) {
  return member.shown.value_or(mark_pair{member.delivered, member.read});
}

/// Moves the marks forward, at most to `head`, and returns whether the row has
/// changed. A read mark moves the delivered mark too. Others see `hidden` marks
/// only together with the next one that is not hidden.
inline bool advance_marks(member_row& member, mark_pair wanted,
                          message_seq head, bool hidden) {
  auto read = std::max(member.read, std::min(wanted.read, head));
  for (const auto& own : member.sent_ahead) // a send may overtake a mark
    if (own.seq == next_seq(read) && own.count == 1)
      read = own.seq;
  const auto delivered
    = std::max({member.delivered, std::min(wanted.delivered, head), read});
  if (read == member.read && delivered == member.delivered
      && (hidden || !member.shown))
    return false;
  if (!hidden)
    member.shown.reset();
  else if (!member.shown)
    member.shown = mark_pair{member.delivered, member.read};
  member.read = read;
  member.delivered = delivered;
  std::erase_if(member.sent_ahead,
                [read](const auto& own) { return own.seq <= read; });
  drop_up_to(member.mentioned_by, read);
  return true;
}

/// The row in the list of a user who is a member from the start. Until somebody
/// writes, a direct conversation names only the user.
[[nodiscard]] inline membership_row
first_membership(const conversation_row& conv, const user_id& user,
                 unix_ms since_ms, const user_id& adder) {
  return {.conv = conv.conv,
          .kind = conv.kind,
          .peer = conv.unannounced ? user : peer_in(conv.conv, user),
          .since_ms = since_ms,
          .version = conv.start,
          .adder = adder,
          .has_channel = conv.has_channel};
}

/// The row in the lists of those who have just come into `group`.
[[nodiscard]] inline membership_row
joined_membership(const conversation_row& group, unix_ms now_ms,
                  const user_id& adder) {
  return {.conv = group.conv,
          .since_ms = now_ms,
          .version = group.head,
          .adder = adder,
          .has_channel = group.has_channel};
}

/// The row in the lists of those whom `removal` takes out of a group.
[[nodiscard]] inline membership_row
ended_membership(const conv_id& group, const conv_entry& removal) {
  return {.conv = group,
          .since_ms = snowflake::display_time(removal.id, removal.ts),
          .version = removal.seq,
          .gone = true};
}

} // namespace caucus
