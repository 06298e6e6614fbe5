// The rule that says which messages are meant for a person (decision 0111).
// Badges, pushes and `admin explain` follow it. Clients apply it to live
// events, and a model test keeps both in step.
#pragma once

#include "model/conversations/entry.hpp"
#include "model/conversations/mentions.hpp"

#include <algorithm>

namespace caucus {

/// Why a message is meant for somebody.
enum class attention : std::uint8_t {
  none = 0,
  message = 1,
  thread = 2, // they take part in its thread
  mention = 3,
  last = mention,
};

[[nodiscard]] constexpr std::string_view to_string(attention reason) noexcept {
  return name_in({"none", "message", "thread", "mention"}, reason);
}

[[nodiscard]] constexpr bool level_allows(notify_level level,
                                          attention reason) noexcept {
  return level == notify_level::all
         || (level == notify_level::mentions && reason == attention::mention);
}

/// The caller leaves out the messages of people whom the user blocks.
[[nodiscard]] inline attention
attention_of(const conv_entry& entry, const user_id& user, notify_level level) {
  const auto* message = entry.as<message_entry>();
  if (message == nullptr || message->imported || entry.from == user)
    return attention::none;
  auto reason = attention::message;
  if (mentions_user(entry, user))
    reason = attention::mention;
  else if (entry.is_thread_only())
    reason = std::ranges::count(message->thread->participants, user) > 0
               ? attention::thread
               : attention::none;
  return level_allows(level, reason) ? reason : attention::none;
}

/// Whether something unread in a `conv_summary` is meant for its user.
[[nodiscard]] bool has_attention(const auto& row, unix_ms now) {
  const auto level = level_at(row.notify, now);
  return (row.unread > 0 && level_allows(level, attention::message))
         || (!row.mentioned_by.empty()
             && level_allows(level, attention::mention))
         || std::ranges::any_of(row.unread_replies, [level](const auto& reply) {
              return level_allows(level, reply.is_mention ? attention::mention
                                                          : attention::thread);
            });
}

/// The stricter of the levels then and now: the end of a silence brings no
/// pushes for its messages.
[[nodiscard]] inline notify_level push_level(const member_row& member,
                                             message_seq seq, unix_ms sent_ms,
                                             unix_ms now) {
  const auto earlier = seq <= member.silenced.mentions ? notify_level::nothing
                       : seq <= member.silenced.messages
                         ? notify_level::mentions
                         : notify_level::all;
  return std::max(
    {earlier, level_at(member.notify, sent_ms), level_at(member.notify, now)});
}

/// Whether only `@here` mentions the user. That is no reason to wake a device.
[[nodiscard]] inline bool is_only_here(const conv_entry& entry,
                                       const user_id& user) {
  const auto* message = entry.as<message_entry>();
  return message != nullptr && message->mentions_all == mention_scope::here
         && message->reply_to_user != user
         && std::ranges::count(message->mentions, user) == 0;
}

/// The newest unread message in a conversation that is worth a push.
struct alert {
  /// The entry that has made it news: the message itself, its close, or an edit
  /// that has added a mention.
  message_seq cause{};
  attention reason = attention::none;
  bool has_notification = false; // as in member_row
};

/// What the search for an `alert` must know from the user's own shard.
struct alert_filter {
  unix_ms now_ms = 0;
  unix_ms since_ms = 0;           // older entries do not count
  std::vector<user_id> blocked{}; // sorted
};

} // namespace caucus
