// The client protocol (protocol.md) as structs: events are here, commands in
// frame_ops.hpp, and their answers in replies.hpp. net/protocol/ turns them
// into bytes and back.
#pragma once

#include "model/frames/replies.hpp"

namespace caucus::frame {

// -- events: server to client, `{"ev":...}` -----------------------------------

/// An entry of the log, of any kind: `message`, `message.edited`, ...
struct entry_event {
  conv_id conv;
  conv_entry entry;
};

struct mark_event {
  conv_id conv;
  user_id user;
  message_seq delivered;
  message_seq read;

  void describe(auto& d) const {
    d.event("mark", "A member's marks have moved.",
            "It goes to the member's other sessions, and to the authors whom "
            "it concerns. The node does not send this for marks that `message` "
            "implies.");
    d.required("conv", conv);
    d.required("user", user);
    d.required("delivered", delivered, api::head);
    d.required("read", read, api::head);
  }
};

/// For a member's own sessions, with the values of conv_summary.
struct preferences_event {
  conv_id conv;
  std::optional<notify_rule> notify;
  message_seq unread_from;
  std::uint64_t unread = 0;
  message_seq head; // `unread` counts up to here
  conv_folder folder = conv_folder::main;
  std::string draft{};
  std::vector<unread_reply> unread_replies{};

  void describe(auto& d) const {
    d.event("conv.preferences",
            "The user's own level, folder, draft or unread mark has changed.");
    d.required("conv", conv);
    d.optional("folder", folder, api::folder);
    d.optional("draft", draft, api::draft);
    d.optional("notify", notify);
    d.optional("unread_from", unread_from);
    d.required("unread", unread);
    d.optional("unread_replies", unread_replies);
    d.required("head", head, api::head);
  }
};

/// For the sessions of whoever blocks `user`.
struct block_event {
  user_id user;
  bool on = false;

  void describe(auto& d) const {
    d.event("block", "The user has started or ended a block.");
    d.required("user", user);
    d.required("on", on);
  }
};

struct presence_event {
  presence_row row;

  void describe(auto& d) const {
    d.event("presence", "A user's presence.",
            "Also the user's own, for other devices. Only there the status can "
            "be `invisible`.");
    d.required("user", row.user);
    d.required("status", row.status);
    d.required("last_seen", row.last_seen_ms, api::last_seen);
  }
};

struct presence_batch_event {
  conv_id conv;
  std::vector<presence_row> rows;

  void describe(auto& d) const {
    d.event("presence.batch", "Changes of presence in a watched group.",
            "Changes in a group that is watched with `presence.watch`, at most "
            "once a second for each group.");
    d.required("conv", conv);
    d.required("presence", rows, api::list(1), "At most 500 rows.");
  }
};

struct typing_event {
  conv_id conv;
  user_id user;
  bool on = false;

  void describe(auto& d) const {
    d.event(
      "typing", "A member is typing, or has stopped.",
      "Never stored, may be lost, and not sent to the user's own sessions. In "
      "a group, only its watchers get it. An `on` holds for 7 s.");
    d.required("conv", conv);
    d.required("user", user);
    d.required("on", on);
  }
};

struct conv_added_event {
  conversation_row conv;
  /// All members of a direct conversation or small group. Else empty.
  std::vector<user_id> members;

  void describe(auto& d) const {
    d.event("conv.added", "The caller is in a new conversation.",
            "May come twice: at once, and when `conv.list` has the row. Large "
            "groups have no `members`.");
    d.required("conv", conv.conv);
    d.required("kind", conv.kind, api::kind);
    d.required("title", conv.title, api::title);
    d.optional("topic", conv.topic, api::topic);
    d.required("creator", conv.creator);
    d.required("created", conv.created_ms, api::time);
    d.optional("keep_messages_s", conv.keep_messages_s, api::keep_messages);
    d.include(conv.policy.value_or(conv_policy{}));
    d.optional("open", api::when(conv.kind == conv_kind::group, conv.open),
               api::open);
    d.optional("public", conv.is_public, "As in `conv.put`.");
    d.optional("members", members, api::list(1));
    d.optional("avatar", conv.avatar, api::avatar);
    d.optional("data", conv.data, api::data);
    d.present_if("kind", {"group"}, {"open"});
  }
};

struct conv_removed_event {
  conv_id conv;

  void describe(auto& d) const {
    d.event("conv.removed", "The caller is no longer in a conversation.",
            "May come twice.");
    d.required("conv", conv);
  }
};

struct conv_joined_event {
  conv_id conv;
  user_id from;
  std::vector<user_id> members;

  void describe(auto& d) const {
    d.event("conv.joined", "A large group has new members.",
            "Only in the event feed. Replaces `conv.member_added` in a group "
            "that has more than 100 members.");
    d.required("conv", conv);
    d.required("from", from);
    d.required("members", members, api::list(1));
  }
};

struct user_changed_event {
  user_row row;

  void describe(auto& d) const {
    d.event("user.changed", "A user is new or has changed.",
            "Only in the event feed.");
    d.include(row);
  }
};

struct rights_event {
  right_set rights;

  void describe(auto& d) const {
    d.event("rights.changed", "The user's rights have changed.",
            "Ask `conv.info` again for those in a conversation.");
    d.required("rights", rights);
  }
};

struct heads_event {
  std::vector<std::pair<conv_id, message_seq>> heads;

  void describe(auto& d) const {
    d.event("heads",
            "The newest seq of conversations whose messages were left out.",
            "The client read too slowly, a leader has changed, or a back end "
            "has imported messages. Marks may be missing too, so call `sync`. "
            "An unknown conversation is new. One that answers `conv_not_found` "
            "is gone.");
    d.required("heads", heads, api::head.list(1, api::unbounded));
  }
};

struct resync_event {
  std::uint32_t within_ms = 0;

  void describe(auto& d) const {
    d.event("resync", "Something may have been missed.",
            "Call `sync` at a random moment within that time.");
    d.required("within_ms", within_ms);
  }
};

struct goaway_event {
  std::uint32_t delay_ms = 0;
  std::string url;

  void describe(auto& d) const {
    d.event(
      "goaway", "The node is stopping.",
      "Reconnect after the delay. If `url` is there, connect to it: it is "
      "another node's address, as in the answer of `GET /api/v1/route`.");
    d.required("delay_ms", delay_ms);
    d.optional("url", url);
  }
};

struct error_event {
  failure why;

  void describe(auto& d) const {
    d.event("error", "A command without `rid` was refused.");
    d.include(why);
  }
};

struct conv_expired_event {
  conv_id conv;
  message_seq first_seq;

  void describe(auto& d) const {
    d.event("conv.expired", "Old entries were removed.",
            "May get lost. Rows and pages have `first_seq` too.");
    d.required("conv", conv);
    d.required("first_seq", first_seq, api::first_seq);
  }
};

using event = large_variant<std::variant<
  entry_event, mark_event, rights_event, presence_event, typing_event,
  conv_added_event, heads_event, resync_event, goaway_event, error_event,
  conv_removed_event, presence_batch_event, user_changed_event,
  preferences_event, block_event, profile_event, conv_expired_event,
  appended_event, conv_joined_event>>;

} // namespace caucus::frame
