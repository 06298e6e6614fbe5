// How stored rows look in the client protocol. Only visitors include this file,
// so that the rows' own headers know nothing of JSON.
#pragma once

#include "model/contract/buttons.hpp"
#include "model/contract/schemas.hpp"
#include "model/conversations/entry.hpp"
#include "model/limits/link_previews.hpp"

namespace caucus {

// -- in commands --------------------------------------------------------------

void describe_picture(auto& d, auto& file) {
  constexpr auto side = api::number(1, limits::picture_side_max);
  d.optional("width", file.width, side, "In pixels.");
  d.optional("height", file.height, side, "In pixels.");
  d.optional("preview", file.preview, api::text(0, limits::preview_bytes_max),
             "A ThumbHash in base64.");
  d.optional("thumbnail", file.thumbnail,
             "Another upload: a small picture of this file.");
}

void describe(auto& d, file_ref& file) {
  d.object("FileRef", "What the sender says about a file.");
  d.required("id", file.id);
  describe_picture(d, file);
}

void describe(auto& d, reaction_row& row) {
  d.object("ImportedReaction", "Who put one reaction on an imported message.");
  d.required("reaction", row.text, api::reaction);
  d.required("users", row.users, api::list(1, limits::reaction_users_max));
}

void describe(auto& d, imported_message& message) {
  d.object("ImportedMessage",
           "A message of the past. Its author need not be a member.");
  d.required("from", message.from);
  d.required("cid", message.cid, api::cid);
  d.required("body", message.body, api::stored_body);
  d.optional("mentions", message.mentions, api::mentions);
  d.optional("mentions_all", message.mentions_all, api::mentions_all);
  d.required("ts", message.ts, api::sent_time,
             "When it was written, in ms since 1970.");
  d.optional("reply_to", message.reply_to);
  d.optional("thread_only", message.is_thread_only,
             "Ignored without `reply_to`.");
  d.optional("reactions", message.reactions,
             api::list(1, limits::reactions_max));
  d.optional("pinned", message.pinned);
  d.optional("edited", message.edited_ms, api::sent_time);
  d.optional("deleted", message.deleted_ms, api::sent_time,
             "The body must then be `{}`.");
  // The content would stay in the log, with no purge to follow.
  d.check(message.deleted_ms == 0
            || (message.body == "{}" && !d.has("files") && !d.has("reactions")
                && !d.has("mentions") && !d.has("pinned") && !d.has("actions")),
          "a deleted message has only the body {}");
  d.optional("files", message.files, api::files);
  d.optional("hook", message.hook, api::display_name,
             "The name of the incoming hook that has posted it.");
  d.optional("stream", message.stream, api::closed_status);
  d.optional("hook_creator", message.hook_creator);
  button_set buttons;
  describe_buttons(d, buttons);
  describe_clicks(d, buttons);
  message.buttons = take_buttons(d, std::move(buttons));
}

// -- in answers and events ----------------------------------------------------

void describe(auto& d, const attachment& file) {
  d.object("UploadedFile", "A file of a message.");
  d.required("id", file.id);
  d.required("name", file.name, api::opaque(0, limits::file_name_bytes_max),
             "Never use it as a path.");
  d.required("type", file.type, api::opaque(0, limits::file_type_bytes_max));
  d.required("size", file.size, "In bytes.");
  d.required("sha256", file.sha256, api::by_type.matching("^[0-9a-f]{64}$"));
  describe_picture(d, file);
}

void describe(auto& d, const link_card& card) {
  d.object("LinkCard", "What a node has read from the page of a link.");
  d.required("url", card.url, api::url(1, limits::link_url_bytes_max));
  d.required("host", card.host,
             "Where the page was, after all redirects. Always show it.");
  d.required("title", card.title);
  d.optional("description", card.description);
  d.optional("picture", card.picture, "A file, for `file.link`.");
}

void describe(auto& d, const conv_policy& policy) {
  d.optional("right_overrides", policy.rights);
  d.optional("read_only", policy.read_only, api::read_only);
  d.optional("history", policy.history, api::history);
  d.optional("check", policy.check, api::check);
}

void describe(auto& d, const notify_rule& rule) {
  d.object("Notify",
           "The level is `level` before `until`, and `then` afterwards.");
  d.required("level", rule.level, api::level);
  d.optional("until", rule.until_ms, api::time);
  d.optional("then", api::when(rule.until_ms != 0, rule.then), api::level);
}

void describe(auto& d, const authored_seq& mention) {
  d.object("Mention", "An unread message that mentions the caller.");
  d.required("seq", mention.seq);
  d.required("from", mention.from);
  d.optional("target", mention.target,
             "The message, if `seq` is an edit that has added the mention.");
}

void describe(auto& d, const unread_reply& reply) {
  d.object("UnreadReply",
           "An unread reply in a thread in which the caller takes part.");
  d.required("thread", reply.thread);
  d.required("seq", reply.message.seq);
  d.required("from", reply.message.from);
  d.optional("target", reply.message.target,
             "The reply, if `seq` is an edit that has added the mention.");
  d.optional("mention", reply.is_mention, "It mentions the caller.");
}

void describe(auto& d, const password_reset& reset) {
  d.object("PasswordReset", "A reset link has replaced the password in the "
                            "last 30 days. Show it to the user.");
  d.optional("by", reset.by,
             "Who made the link. Absent: an operator at a terminal.");
  d.required("ts", reset.at_ms, api::time);
}

void describe(auto& d, const user_removal& removal) {
  d.object("Removal", "The user was removed.");
  d.required("ts", removal.at_ms, api::time);
  d.required("messages", removal.mode, api::removal);
  d.required("done", removal.shards_done(), "Shards that have finished.");
  d.required("total", limits::shard_count,
             "The removal has ended when `done` reaches this.");
}

void describe(auto& d, const user_row& row) {
  d.object("User", "A user, as services and admins see it.");
  d.required("user", row.user);
  d.required("name", row.name, api::display_name);
  d.optional("about", row.about, api::about);
  d.optional("avatar", row.avatar, api::avatar);
  d.required("role", row.role, api::server_role);
  d.optional("operator", row.is_operator, "This admin is also an operator.");
  d.required("disabled", row.disabled, "The user cannot log in.");
  d.required("claimed", !row.unclaimed,
             "The account has been given a way to log in.");
  d.optional("second_factor", row.has_second_factor,
             "The user has two-factor authentication (2FA). Always absent "
             "until an upgrade from 1.0 is finished.");
  d.optional("restricted", row.restricted, api::restricted);
  d.optional("right_overrides", row.rights.value_or(right_overrides{}));
  d.optional("origin", row.origin, api::origin);
  d.required("created", row.created_ms, api::time);
  d.required("last_seen", row.last_seen_ms, api::last_seen);
  d.optional("data", row.data, api::data);
  d.optional("removal", row.removal);
}

} // namespace caucus
