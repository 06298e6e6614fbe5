// How the entries of a conversation look in events and in pages.
#pragma once

#include "model/contract/rows.hpp"

#include <array>

namespace caucus {

/// The fields that all kinds of entries have.
struct entry_header {
  const conv_id& conv;
  const conv_entry& entry;

  void describe(auto& d) const {
    d.required("conv", conv);
    d.required("seq", entry.seq);
    d.required("id", entry.id);
    d.required("ts", snowflake::display_time(entry.id, entry.ts),
               api::sent_time);
    d.required("from", entry.from);
  }
};

/// A message, deleted or not. This is only for the reference: messages are on
/// the path of each send, so net/protocol/encode_frame.cpp writes them by hand.
void describe(auto& d, const conv_entry& entry) {
  const message_entry message;
  const thread_place thread;
  d.object("Message", "A message as it is now.");
  d.include(entry_header{{}, entry});
  d.required("cid", message.cid, api::cid);
  d.optional("body", message.body, api::body);
  d.optional("mentions", message.mentions, api::list(1));
  d.optional("mentions_all", message.mentions_all, api::mentions_all);
  d.optional("files", message.files, api::files);
  d.optional("link_preview", message.card);
  d.optional("hook", message.hook,
             "An incoming hook has posted the message, under this name. Show "
             "it as a program.");
  d.optional("hook_creator", message.hook_creator);
  d.optional("imported", message.imported,
             "From `msg.import`. Such a message is never unread.");
  d.optional(
    "stream", stream_status{},
    api::by_type.named("StreamStatus", "Only streamed messages have it."));
  d.optional("edited", message.edited_ms, api::sent_time);
  d.optional("deleted", unix_ms{}, api::sent_time,
             "A deleted message has no body, mentions, reactions, pin, buttons "
             "or card.");
  d.optional(
    "reactions", std::vector<std::pair<std::string, std::vector<user_id>>>{},
    api::list(1),
    "Who put each reaction on the message. At most 20 different ones.");
  d.optional("pinned", message.pinned);
  d.include(button_set{});
  d.optional("reply_to", thread.reply_to);
  d.optional(
    "reply_to_user", message.reply_to_user,
    "Who wrote `reply_to`, unless it was `from`. It counts as a mention.");
  d.optional("thread", thread.root, "The thread's first message.");
  d.optional("reply_number", thread.reply_number, api::number(1));
  d.optional("thread_only", thread.is_thread_only,
             "Show the reply only in its thread.");
  d.optional(
    "participants", thread.participants,
    "With `thread_only`: who took part in the thread when this reply came.");
  d.optional("replies", thread.replies, api::number(1));
  d.either({"deleted"}, {"body"});
  d.either({"deleted"}, {"body", "edited", "mentions", "reactions", "pinned"});
}

void describe_entry(auto& d, entry_header header, const edit_entry& edit) {
  if (edit.stream)
    d.event("message.closed", "A streamed message has ended.");
  else
    d.event("message.edited", "A message was edited.");
  d.include(header);
  d.required("target", edit.target);
  d.optional("body", edit.body, api::body,
             "The message's body now. Absent if it was deleted since.");
  if (edit.stream)
    d.required("stream", edit.stream->status, api::closed_status);
  d.optional(
    "mentions", edit.mentions, api::mentions,
    "If present, this and `mentions_all` replace those of the message.");
  d.optional("mentions_all", edit.mentions_all, api::mentions_all);
  d.optional("link_preview_removed", edit.removes_card,
             "The message has lost its card, because its link has gone.");
}

void describe_entry(auto& d, entry_header header,
                    const deletion_entry& deletion) {
  d.event("message.deleted", "A message was deleted.");
  d.include(header);
  d.required("target", deletion.target);
}

void describe_entry(auto& d, entry_header header,
                    const reaction_entry& reaction) {
  d.event("message.reaction", "A reaction was put on a message, or taken off.");
  d.include(header);
  d.required("target", reaction.target);
  d.required("reaction", reaction.text, api::reaction);
  d.required("on", reaction.added);
}

void describe_entry(auto& d, entry_header header, const pin_entry& pin) {
  d.event("message.pinned", "A message was pinned, or its pin taken off.");
  d.include(header);
  d.required("target", pin.target);
  d.required("on", pin.pinned);
}

void describe_entry(auto& d, entry_header header, const click_entry& click) {
  d.event("message.acted", "Somebody has clicked a button of a message.");
  d.include(header);
  d.required("target", click.target);
  d.required("action", click.action, api::clicked_action);
  d.optional("once", click.is_once, "This click has decided.");
  describe_click_record(d, click);
  d.optional("counts", click.counts, api::vote_counts,
             "The counts that the poll has now. Absent if it is gone.");
}

void describe_entry(auto& d, entry_header header,
                    const members_added_entry& added) {
  d.event("conv.member_added", "Members were added.",
          "If the only member is `from`, that user joined. A group that has "
          "more than 100 members gets no such entry.");
  d.include(header);
  d.required("members", added.users, api::list(1));
}

void describe_entry(auto& d, entry_header header,
                    const members_removed_entry& removed) {
  d.event("conv.member_removed", "Members were removed.",
          "The removed people get this event too.");
  d.include(header);
  d.required("members", removed.users, api::list(1));
  d.optional("remaining", removed.remaining,
             "How many members stay, if the group had more than 100.");
}

void describe_entry(auto& d, entry_header header, const mute_entry& mute) {
  d.event("conv.member_muted", "A member was muted or unmuted.");
  d.include(header);
  d.required("members", std::vector{mute.user}, api::list(1, 1));
  d.required("until", mute.until_ms, api::mute_end);
}

/// Two kinds share this event.
void describe_conv_updated(auto& d, entry_header header) {
  d.event("conv.updated", "The group has changed, or its members' roles.",
          "It has either `members` and `role`, or all settings.");
  d.include(header);
}

void describe_entry(auto& d, entry_header header, const roles_entry& roles) {
  describe_conv_updated(d, header);
  d.required("role", roles.role, api::role);
  d.required("members", roles.users, api::list(1));
  d.either({"role"}, {"title"});
  d.either({"members"}, {"open"});
}

void describe_entry(auto& d, entry_header header,
                    const settings_entry& settings) {
  describe_conv_updated(d, header);
  d.required("title", settings.title, api::title);
  d.optional("topic", settings.topic, api::topic);
  d.required("open", settings.open, api::open);
  d.optional("keep_messages_s", settings.keep_messages_s, api::keep_messages);
  d.include(settings.policy.value_or(conv_policy{}));
  d.optional("avatar", settings.avatar, api::avatar);
  d.optional("data", settings.data, api::data);
  d.either({"role"}, {"open", "topic", "keep_messages_s", "avatar", "data"});
}

/// Shows each event of an entry to a new `Visitor`, and passes that to `take`.
template <class Visitor>
void describe_entry_events(auto take) {
  const conv_entry entry;
  Visitor message;
  message.event("message", "A message.",
                "If it directly follows its author's read mark and is not "
                "`thread_only`, the mark moves to it.");
  message.include(entry);
  take(message);
  const auto describe_kind = [&](const auto& kind) {
    Visitor d;
    describe_entry(d, {{}, entry}, kind);
    take(d);
  };
  [&]<class... Kinds>(
    const std::variant<message_entry, tombstone_entry, Kinds...>&) {
    (describe_kind(Kinds{}), ...);
  }(entry.content);
  describe_kind(edit_entry{.stream = stream_state{}});
}

/// What readers of the event feed may ask for, beside the entries.
inline constexpr std::array other_feed_events{
  "conv.added", "conv.joined", "conv.removed", "user.changed",
  "mark",       "typing",      "presence"};

} // namespace caucus
