// Finds a conversation's newest unread message that warrants a push
// notification.
#include "actors/services/alert_finder.hpp"

#include "model/limits.hpp"
#include "model/snowflake.hpp"
#include "storage/format/mention_position.hpp"

namespace caucus {

std::optional<alert> alert_finder::find(const member_row& member) {
  const auto level
    = std::max(lowest_level_, effective_level(conv_.conv, member.notify,
                                              groups_, filter_.now_ms));
  if (conv_.blocked || level == notify_level::nothing)
    return std::nullopt;
  alert newest{.cause = after_,
               .has_notification = member.has_notification,
               .pushed = member.pushed};
  const auto consider = [&](message_seq cause) {
    if (cause <= newest.cause)
      return;
    if (const auto reason = alert_reason(cause, member);
        reason != attention::none) {
      newest.cause = cause;
      newest.reason = reason;
    }
  };
  for (const auto cause : list_causes(member))
    consider(cause);
  // A mention that does not notify, such as one by a blocked user or in an open
  // stream, may have displaced an earlier mention from `mentioned_by`.
  const auto search = [&](const user_id& user, const author_list& listed) {
    const auto after = std::max(newest.cause, member.read);
    if (!listed.empty() && listed.back().seq > after)
      for (const auto cause : read_mentions(user, after))
        consider(cause);
  };
  search(member.user, member.mentioned_by);
  search(storage::all_members, conv_.mentioned_by);
  auto steps = level == notify_level::all && may_have_unread(member)
                 ? limits::alert_search_max
                 : 0;
  for (auto seq = conv_.last_message;
       steps > 0
       && seq > std::max({newest.cause, member.read, member.silenced.messages});
       seq = previous_seq(seq), --steps) {
    const auto* entry = read_entry(seq);
    if (entry == nullptr || entry->ordinal <= member.read_ordinal)
      break;
    if (!entry->is_counted()) {
      seq = skip_uncounted(*entry);
      continue;
    }
    // Only the times in ids are ordered: `ts` goes back with the clock.
    if (snowflake::time_of(entry->id) < filter_.since_ms)
      break;
    consider(seq);
  }
  return newest.cause > after_ ? std::optional{newest} : std::nullopt;
}

/// False if all messages after the read position are the member's own.
bool alert_finder::may_have_unread(const member_row& member) const {
  auto seen = member.read_ordinal;
  for (const auto& own : member.sent_ahead)
    seen += own.count;
  return seen < conv_.ordinal;
}

/// Returns the seqs of unread mentions, thread replies and completed streamed
/// messages, newest first.
std::vector<message_seq> alert_finder::list_causes(const member_row& member) {
  std::vector<message_seq> causes;
  for (const auto& mention : unread_mentions(conv_, member))
    causes.push_back(mention.seq);
  for (const auto& reply : member.unread_replies)
    causes.push_back(reply.message.seq);
  for (const auto close : conv_.closes)
    if (close > member.read)
      causes.push_back(close);
  std::ranges::sort(causes, std::greater{});
  return causes;
}

/// Returns the seqs of the user's mentions in the messages after `after`,
/// newest first.
std::vector<message_seq> alert_finder::read_mentions(const user_id& user,
                                                     message_seq after) {
  const auto [at, is_new] = mention_positions_.try_emplace(user);
  if (is_new)
    at->second
      = store_.positions(shard_of(conv_.conv),
                         {storage::data_table::mention,
                          conv_.conv.value() + '\0' + user.value() + '\0'},
                         {}, limits::alert_search_max);
  std::vector<message_seq> causes;
  for (const auto& position : at->second) {
    if (storage::parse_mention_position(position).second <= after)
      break;
    if (const auto row = store_.mention(conv_.conv, user, position))
      causes.push_back(row->mention.seq);
  }
  return causes;
}

/// Moves back from `entry`, in doubling steps, over entries that do not count
/// as unread, such as reactions. Returns the seq of such an entry.
message_seq alert_finder::skip_uncounted(const conv_entry& entry) {
  auto seq = entry.seq.value();
  for (std::uint64_t step = 1; step < seq; seq -= step, step *= 2) {
    const auto* earlier = read_entry(message_seq{seq - step});
    if (earlier == nullptr || earlier->is_counted()
        || earlier->ordinal != entry.ordinal)
      break;
  }
  return message_seq{seq};
}

attention alert_finder::alert_reason(message_seq cause,
                                     const member_row& member) {
  const auto* message = find_message(cause);
  if (message == nullptr || message->is_open()
      || message->seq < member.first_seq
      || std::ranges::binary_search(filter_.blocked, message->author().from))
    return attention::none;
  const auto& entry = *read_entry(cause);
  const auto at_ms = snowflake::display_time(entry.id, entry.ts);
  if (at_ms < filter_.since_ms
      || (filter_.until_ms != 0 && at_ms > filter_.until_ms))
    return attention::none;
  auto level
    = std::max(lowest_level_, push_level(member, cause, at_ms, filter_.now_ms));
  if (groups_ && is_under_default(conv_.conv, member, cause, filter_.now_ms))
    level = std::max(level, groups_->strictest_since(at_ms));
  const auto* edit = entry.as<edit_entry>();
  const bool needs_mention
    = level != notify_level::all || (edit != nullptr && !edit->stream);
  return needs_mention && is_only_here(*message, member.user)
             && !is_followed(*message, member)
           ? attention::none
           : attention_of(*message, member, level);
}

const conv_entry* alert_finder::find_message(message_seq cause) {
  const auto* entry = read_entry(cause);
  return entry != nullptr ? read_entry(entry->target().value_or(cause))
                          : nullptr;
}

const conv_entry* alert_finder::read_entry(message_seq seq) {
  const auto [at, is_new] = entries_.try_emplace(seq);
  if (is_new)
    at->second = store_.entry(conv_, seq);
  return at->second ? &*at->second : nullptr;
}

} // namespace caucus
