// Commands: what an entry of the replicated log tells every replica to do.
// Commands are deterministic: the proposer has chosen their times and ids. Only
// `seq` is assigned when a command is applied.
//
// They are on disk. So new fields go at the end and have a default, and no
// field is ever removed, reordered or given another meaning
// (support/codec.hpp).
#pragma once

#include "model/cluster/cluster.hpp"
#include "model/conversations/message.hpp"
#include "model/error.hpp"
#include "model/ids.hpp"
#include "model/integrations/check.hpp"
#include "model/integrations/feed.hpp"
#include "model/log/apply_result.hpp"
#include "model/log/button_commands.hpp"
#include "model/log/file_commands.hpp"
#include "model/log/hook_commands.hpp"
#include "model/log/invite_commands.hpp"
#include "model/log/login_commands.hpp"
#include "model/log/moderation_commands.hpp"
#include "model/log/preference_commands.hpp"
#include "model/log/removal_commands.hpp"
#include "model/log/report_commands.hpp"
#include "model/log/second_factor_commands.hpp"
#include "model/log/stream_commands.hpp"
#include "model/rights/user_rights.hpp"
#include "support/large_variant.hpp"

#include <span>

namespace caucus {

/// Creates an account in the user's shard. `user_exists`: there is one, and the
/// command cannot claim it.
struct create_user {
  static constexpr unsigned wire_id = 0;

  user_id user{};
  std::string name{};
  std::string password_hash{}; // argon2id, libsodium's string form
  unix_ms now_ms = 0;
  std::uint64_t issuer = 0; // who makes the user's tokens, as in token_rule
  user_role role = user_role::member;
  /// An identity provider or an activation link vouches for the user, who may
  /// then have an unclaimed account.
  bool claims = false;
  unix_ms invited_ms = 0; // when the activation link was made; 0: there is none
  /// The setup link makes this user an operator. Never together with `claims`.
  bool uses_setup = false;
  key_list provenance{};   // behind the invite link that lets the user in
  bool restricted = false; // only for a new account
};

/// Creates a user, or changes the fields that are set, in the user's shard.
/// `fresh` is false if nothing changes. A user who becomes `disabled`, or gets
/// another password or none, loses all tokens and devices. `conflict`: a person
/// cannot become a `service`, nor a service a person; or the user has another
/// `origin`. `forbidden`: the user belongs to a key, or has a token issuer and
/// so no password. Result: `new_user_result`, if the user is new.
struct put_user {
  static constexpr unsigned wire_id = 28;

  user_id user{};
  std::optional<std::string> name{};
  std::optional<std::string> data{};
  std::optional<user_role> role{};
  std::optional<bool> disabled{};
  unix_ms now_ms = 0;
  std::optional<std::string> password_hash{}; // empty: no password
  /// With an origin, only a new user or an unclaimed member gets the password.
  std::string origin{};
  key_list provenance{};
  std::optional<bool> is_operator{};
  /// Only then may the command make an operator, or change one's access.
  bool by_operator = false;
  std::optional<bool> restricted{};
  std::optional<right_patch> rights{};
  /// Then a new person without an `origin` is restricted by default.
  bool by_service = false;
};

/// Moves `last_seen_ms` forward, in the user's shard, or back by more than a
/// minute if a clock was wrong. `status` only says `offline`, `away` or
/// neither.
struct set_last_seen {
  static constexpr unsigned wire_id = 1;

  user_id user{};
  unix_ms last_seen_ms = 0;
  presence_status status = presence_status::offline;
  bool is_active = false;

  static constexpr std::tuple added_fields{
    added_field{&set_last_seen::is_active, 3}};
};

/// Changes the user's own list, in the user's shard. Comes from the outbox.
/// Result: `kept_result`, if the row there is at least as new.
struct put_membership {
  static constexpr unsigned wire_id = 2;

  user_id user{};
  membership_row membership{};
};

/// Creates a conversation, in its own shard, with one outbox row per member. If
/// it exists, `fresh` is false and the other fields are ignored. A direct
/// conversation starts with its creator only. The other user joins with the
/// first message, or by creating it too (then `fresh` is true again).
/// Result: `written_rows`, which have the row only if it is new.
struct create_conversation {
  static constexpr unsigned wire_id = 3;

  conv_id conv{};
  conv_kind kind = conv_kind::group;
  user_id creator{};
  std::string title{};
  /// Sorted, without duplicates, with the creator. Direct: only the creator.
  std::vector<user_id> members{};
  unix_ms now_ms = 0;
  bool open = false;
  std::string data{};
  /// A back end creates a group: `creator` is a member only if `members` says
  /// so, and there is no owner.
  bool privileged = false;
  user_id adder{}; // as in membership_row
  bool is_public = false;
  std::optional<policy_patch> policy{};
  std::string topic{};

  static constexpr std::tuple added_fields{
    added_field{&create_conversation::topic, 3}};
};

/// Names a message before it has a `seq`.
struct message_key {
  user_id from{};
  std::string cid{};
};

/// Stores a message in the conversation's shard and gives it a `seq`. Result:
/// `entry_result`. A known `cid` gives `duplicate_result` or `conflict`. The
/// sender's marks pass no other entry. The first direct message makes both
/// users members. `conv_not_found`: also if the sender is not in it.
struct append_message {
  static constexpr unsigned wire_id = 4;

  conv_id conv{};
  user_id from{};
  std::string cid{};
  std::string body{};
  std::vector<user_id> mentions{};
  message_id id{};
  unix_ms ts = 0; // wall clock; 0: the id's time (`snowflake::display_time`)
  bool privileged = false;
  /// The connection sent this message before, and had no answer yet. If it is
  /// not stored, the result is `unavailable`: no message overtakes a retry.
  std::optional<message_key> follows{};
  /// 0: none. `message_not_found` unless it is a message, even a deleted one.
  message_seq reply_to{};
  std::vector<file_ref> files{};
  std::optional<check_mark> checked{};
  /// Not empty: `from` is a `hook_author`, and this is the name to show.
  std::string hook{};
  std::optional<stream_start> stream{};
  bool is_thread_only = false; // only with `reply_to`
  std::optional<mention_scope> mentions_all{};
  text_mentions from_text{};
  std::optional<button_set> buttons{};
  /// Apply leaves it out if the text lacks its link, and its picture if that is
  /// no unused upload of `from`.
  std::optional<link_card> card{};
  message_id reply_to_id{}; // 0: not checked

  static constexpr std::tuple added_fields{
    added_field{&append_message::card, 3},
    added_field{&append_message::from_text, 3},
    added_field{&append_message::mentions_all, 3},
    added_field{&append_message::is_thread_only, 3},
    added_field{&append_message::buttons, 3},
    added_field{&append_message::reply_to_id, 4}};
};

/// Moves a member's marks, as `advance_marks` says. Result: `written_rows` with
/// this member, if anything has changed.
struct advance_mark {
  static constexpr unsigned wire_id = 5;

  conv_id conv{};
  user_id user{};
  message_seq delivered{};
  message_seq read{};
  /// The user is invisible: others keep seeing the old marks.
  bool hidden = false;
  bool clears_unread = false; // removes the member's `unread_mark`
};

/// Applies marks of one conversation in their order, and skips those of people
/// who have left. Result: `written_rows`, if anything has changed.
struct advance_mark_batch {
  static constexpr unsigned wire_id = 128;
  static constexpr version_number added_in = 3;

  std::vector<advance_mark> marks{};
};

/// Deletes outbox rows of any shard, because their work is done.
struct finish_outbox {
  static constexpr unsigned wire_id = 6;

  std::vector<std::uint64_t> rows{};
};

// -- more entries of a conversation's log. Each gets a `seq`, and has an `id`
// as a message does. Result: `entry_result`, unless nothing changes.
// `conv_not_found`: also if `from` is not in it. `forbidden`: the
// member's role does not allow it. `message_not_found`: there is no `target`,
// or its id is not `target_id`.
// `privileged`, here and in `append_message`: a service or an admin does it,
// who may do what an owner may do, and need not be a member.

/// The author gives a message another body. `message_not_found`: also if it is
/// deleted. A known `cid`, here and in reactions, changes nothing and gives
/// `duplicate_result`, or `conflict` if it was for something else.
struct edit_message {
  static constexpr unsigned wire_id = 12;

  conv_id conv{};
  user_id from{};
  message_seq target{};
  std::string body{};
  message_id id{};
  std::string cid{}; // empty: none
  unix_ms ts = 0;
  bool privileged = false;
  std::optional<check_mark> checked{};
  std::optional<std::vector<user_id>> mentions{}; // present: replaces both
  std::optional<mention_scope> mentions_all{};
  text_mentions from_text{};
  message_id target_id{}; // 0: not checked

  static constexpr std::tuple added_fields{
    added_field{&edit_message::from_text, 3},
    added_field{&edit_message::mentions, 3},
    added_field{&edit_message::mentions_all, 3},
    added_field{&edit_message::target_id, 4}};
};

/// The author or an admin turns a message into a tombstone.
struct delete_message {
  static constexpr unsigned wire_id = 44;

  conv_id conv{};
  user_id from{};
  message_seq target{};
  message_id id{};
  unix_ms ts = 0;
  bool privileged = false;
  message_id target_id{}; // 0: not checked

  static constexpr std::tuple added_fields{
    added_field{&delete_message::target_id, 4}};
};

/// Adds or removes a reaction. `too_large`: the message has too many.
struct react_message {
  static constexpr unsigned wire_id = 13;

  conv_id conv{};
  user_id from{};
  message_seq target{};
  std::string text{};
  bool on = true;
  message_id id{};
  std::string cid{}; // empty: none
  unix_ms ts = 0;
  bool privileged = false;
  message_id target_id{}; // 0: not checked

  static constexpr std::tuple added_fields{
    added_field{&react_message::target_id, 4}};
};

/// Pins a message or takes the pin off. In a group that is not open, only
/// admins may. `too_large`: the conversation has too many pins.
struct pin_message {
  static constexpr unsigned wire_id = 27;

  conv_id conv{};
  user_id from{};
  message_seq target{};
  bool on = true;
  message_id id{};
  unix_ms ts = 0;
  bool privileged = false;
  message_id target_id{}; // 0: not checked

  static constexpr std::tuple added_fields{
    added_field{&pin_message::target_id, 4}};
};

/// Adds users to a group. `users` is sorted, without duplicates. Anybody may
/// join an open group. Admins may add others, in an open group every member
/// may.
struct add_people {
  static constexpr unsigned wire_id = 14;

  conv_id conv{};
  user_id from{};
  std::vector<user_id> users{};
  message_id id{};
  unix_ms ts = 0;
  bool privileged = false;
  /// `from` joins with the invite link that has this code. Empty: with none.
  std::string invite{};
  std::optional<user_rights> rights{}; // of `from`
  /// `from` joins a default group, unless they were in it or muted there
  /// before, or would become its owner.
  bool is_automatic = false;

  static constexpr std::tuple added_fields{
    added_field{&add_people::rights, 3},
    added_field{&add_people::is_automatic, 3}};
};

/// Whose share of the new members' lists the command takes.
[[nodiscard]] inline user_id adder_of(const add_people& command) {
  return command.privileged ? user_id{} : command.from;
}

/// Removes users from a group. `users` is sorted, without duplicates. Anybody
/// may leave. Admins may remove members, only owners may remove admins.
/// `conflict`: no owner would be left.
struct remove_people {
  static constexpr unsigned wire_id = 38;

  conv_id conv{};
  user_id from{};
  std::vector<user_id> users{};
  message_id id{};
  unix_ms ts = 0;
  bool privileged = false;
};

/// An owner gives members a role. `not_member`: one of `users` is not in the
/// group. `conflict`: no owner would be left.
struct set_roles {
  static constexpr unsigned wire_id = 15;

  conv_id conv{};
  user_id from{};
  std::vector<user_id> users{};
  member_role role = member_role::member;
  message_id id{};
  unix_ms ts = 0;
  bool privileged = false;
};

/// An admin changes the title or who may join. Absent fields stay as they are.
struct update_conversation {
  static constexpr unsigned wire_id = 16;

  conv_id conv{};
  user_id from{};
  std::optional<std::string> title{};
  std::optional<bool> open{};
  message_id id{};
  unix_ms ts = 0;
  bool privileged = false;
  std::optional<std::string> data{};
  std::optional<std::uint32_t> keep_messages_s{};
  std::optional<file_id> avatar{}; // an empty id removes it
  std::optional<policy_patch> policy{};
  std::optional<std::string> topic{};

  static constexpr std::tuple added_fields{
    added_field{&update_conversation::topic, 3}};
};

/// Removes a conversation's entries before `first_seq`. The proposer has found
/// them too old, and names limits::retention_step_entries at most.
struct expire_entries {
  static constexpr unsigned wire_id = 79;

  conv_id conv{};
  message_seq first_seq{};
  unix_ms now_ms = 0;
  /// Set if the group's own time applies: its admins may not close reports.
  bool keeps_reports = false;
};

/// Deletes a conversation with all its messages, and takes it off its members'
/// lists. A job deletes the entries of a large one, but nobody can read them
/// any more. The deletion takes a `seq`. If the same id is created again,
/// its entries continue after it. `conv_not_found`: there is none. `forbidden`:
/// not privileged.
struct delete_conversation {
  static constexpr unsigned wire_id = 29;

  conv_id conv{};
  user_id from{};
  bool privileged = false;
  unix_ms now_ms = 0;
};

/// Stores imported messages, in this order. Each one has a new `id` and its
/// original `ts`. Skips messages whose `cid` is known. Result:
/// `import_result`. `forbidden`: not privileged.
struct import_messages {
  static constexpr unsigned wire_id = 31;

  conv_id conv{};
  std::vector<imported_message> messages{};
  bool privileged = false;
};

// -- contacts

/// Adds a contact to the user's list, in the user's shard. `fresh` is false if
/// nothing changes. Writes one outbox row for the contact's shard.
/// `user_not_found`: there is no such `user`. The proposer must check that
/// `contact` exists. `too_large`: the user has too many contacts.
struct add_contact {
  static constexpr unsigned wire_id = 17;

  user_id user{};
  user_id contact{};
};

/// The opposite of `add_contact`.
struct remove_contact {
  static constexpr unsigned wire_id = 39;

  user_id user{};
  user_id contact{};
};

/// Records who watches `user`, in that user's shard. Comes from the outbox.
/// `fresh` is false if the row there is at least as new.
struct note_watcher {
  static constexpr unsigned wire_id = 18;

  user_id user{};
  watcher_row row{};
};

// -- tokens and passwords -----------------------------------------------------

/// Revokes a token in the user's shard. Its `hash` is kept until `expires_ms`.
/// If too many are kept, this acts as `end_all_tokens`. `user_not_found`: there
/// is no such user.
struct end_token {
  static constexpr unsigned wire_id = 19;

  user_id user{};
  std::uint64_t hash = 0;
  unix_ms expires_ms = 0;
  unix_ms now_ms = 0;
};

/// Revokes all tokens made so far and removes the user's devices, in the user's
/// shard. `user_not_found`: there is no such user.
struct end_all_tokens {
  static constexpr unsigned wire_id = 40;

  user_id user{};
  unix_ms now_ms = 0;
};

/// Changes the password in the user's shard, and revokes all tokens made so
/// far. `epoch`: the token epoch in which this was allowed; `conflict` if it is
/// over. `forbidden`: the user belongs to a token issuer.
struct set_password {
  static constexpr unsigned wire_id = 20;

  user_id user{};
  std::string password_hash{};
  std::uint64_t epoch = 0;
  unix_ms now_ms = 0;
};

/// Lets a back end make tokens for the user, in the user's shard, and claims
/// the account. Result: `grant_result`. `forbidden`: the user logs in in
/// another way, or is disabled.
struct grant_tokens {
  static constexpr unsigned wire_id = 32;

  user_id user{};
  key_list provenance{};
  unix_ms now_ms = 0;
};

// -- single sign-on. An `identity` names one person at one provider.

/// Lets a person into the account that has this identity, in the user's shard.
/// `fresh` is true if it has created the account, or else changed the role.
/// `user_exists`: the account is somebody else's. `forbidden`: it is disabled.
struct sign_on {
  static constexpr unsigned wire_id = 65;

  user_id user{};
  std::string identity{};
  std::string name{}; // only for a new account
  /// Only for an account that has the identity already. Absent: it stays.
  std::optional<user_role> role{};
  bool creates = false; // the account, if there is none
  bool claims = false;  // as in `create_user`
  unix_ms now_ms = 0;
  bool restricted = false; // only for a new account
  key_list provenance{};   // of the invite link that admits a new account

  static constexpr std::tuple added_fields{
    added_field{&sign_on::provenance, 3}};
};

/// Records the account of an identity, unless it has one. An empty `user` only
/// asks. Result: `identity_result`, if the identity has an account now.
struct bind_identity {
  static constexpr unsigned wire_id = 66;

  std::string identity{};
  user_id user{};
  user_id replaces{}; // a removed account, which does not count

  static constexpr std::tuple added_fields{
    added_field{&bind_identity::replaces, 3}};
};

/// Replaces the hash `before` by another one of the same password, so all
/// tokens stay valid. Does nothing if the user has another hash by now.
struct rehash_password {
  static constexpr unsigned wire_id = 110;
  static constexpr version_number added_in = 3;

  user_id user{};
  std::string before{};
  std::string after{};
};

/// Keeps strangers from registering these names of one shard. A name still gets
/// an account if a back end, a provider or an operator vouches for it.
struct reserve_names {
  static constexpr unsigned wire_id = 111;
  static constexpr version_number added_in = 3;

  std::vector<user_id> users{};
};

/// Identities are spread over the shards as users are.
[[nodiscard]] inline shard_id shard_of_identity(const std::string& identity) {
  return shard_of(user_id{identity});
}

/// `end_all_tokens` for somebody else. `forbidden`: the user belongs to a key,
/// or is an operator and the sender is not.
struct log_out_user {
  static constexpr unsigned wire_id = 45;

  user_id user{};
  bool by_operator = false;
  unix_ms now_ms = 0;
};

/// Stores a reset link in the user's shard, in place of an earlier one.
/// `forbidden`: see `refusal_of_reset`.
struct start_reset {
  static constexpr unsigned wire_id = 46;

  pending_reset reset{};
  bool by_operator = false;
  unix_ms now_ms = 0;
};

/// Uses the link up: sets the password, and revokes all tokens. `fresh` is
/// false for a retry. `forbidden`: the account no longer has this link, or its
/// maker could not make it now.
struct finish_reset {
  static constexpr unsigned wire_id = 47;

  reset_link link{};
  std::string password_hash{};
  bool by_operator = false; // the link's maker is one now
  unix_ms now_ms = 0;
};

// -- after the theft of a key -------------------------------------------------

/// From now on, the shard refuses a command (`forbidden`) if its `provenance`
/// has a key with this name that was created up to `until_ms`.
struct fence_key {
  static constexpr unsigned wire_id = 33;

  std::string key{};
  unix_ms until_ms = 0;
};

/// Takes back what keys with this name have made in the account, in the user's
/// shard. `fresh` is false if there is nothing.
struct revoke_grants {
  static constexpr unsigned wire_id = 34;

  user_id user{};
  std::string key{};
  unix_ms now_ms = 0;
};

// -- push notifications: which users have devices, and which messages they have
// not received yet

/// Registers a device under its name, in the user's shard. `fresh` is false if
/// nothing changes. The first device writes an outbox row. `user_not_found`;
/// `too_large`: too many devices; `forbidden`: `by` was revoked.
struct register_device {
  static constexpr unsigned wire_id = 21;

  user_id user{};
  push_device device{};
  key_list provenance{};
  unix_ms now_ms = 0;
  /// The user's own token. The device then ends with that token's login.
  std::optional<token_facts> by{};

  static constexpr std::tuple added_fields{
    added_field{&register_device::by, 3}};
};

/// The opposite of `register_device`. The last device writes an outbox row.
struct unregister_device {
  static constexpr unsigned wire_id = 41;

  user_id user{};
  std::string device{};
  /// Only if the device still has this target.
  std::optional<std::string> target{};
};

/// Records in the conversation's shard whether a member has a device. From the
/// outbox. `fresh` is false if this is out of date or the user is not a member.
struct note_reach {
  static constexpr unsigned wire_id = 22;

  conv_id conv{};
  user_id user{};
  std::uint64_t version = 0;
  bool on = false;
};

/// Makes the pusher check a conversation for a user, who may lack the entries
/// up to `seq`. 0: nothing is new. `fresh` is false if the user has no device.
struct queue_push {
  static constexpr unsigned wire_id = 23;

  user_id user{};
  conv_id conv{};
  message_seq seq{};
  unix_ms now_ms = 0;
  /// There is no push if the user blocks all of them. Empty: they are unknown.
  std::vector<user_id> authors{};
};

/// The conversation has told its members' shards of the messages up to `seq`.
/// Deletes its row, unless that names a newer message.
struct finish_unpushed {
  static constexpr unsigned wire_id = 42;

  conv_id conv{};
  message_seq seq{};
};

/// The user's push for the messages up to `seq` is done. Deletes its row,
/// unless that has changed since.
struct finish_push {
  static constexpr unsigned wire_id = 24;

  user_id user{};
  conv_id conv{};
  message_seq seq{};
  std::vector<failed_push> given_up{}; // at most one for each device
  std::uint64_t round = 0;             // of the row
  /// Not 0: all of the user's conversations need a check at this time.
  unix_ms paused_until_ms = 0;
  std::optional<pushed_row> pushed{};

  static constexpr std::tuple added_fields{
    added_field{&finish_push::round, 3},
    added_field{&finish_push::paused_until_ms, 3},
    added_field{&finish_push::pushed, 3}};
};

/// Sets the member's `has_notification`.
struct note_notification {
  static constexpr unsigned wire_id = 142;
  static constexpr version_number added_in = 3;

  conv_id conv{};
  user_id user{};
};

// -- how much a user may write ------------------------------------------------

/// Adds `bytes` to what the user has written on `day` (days since 1970, UTC),
/// in the user's shard. A new day starts at 0. The bytes always count.
/// `quota_exceeded`: the sum has reached `limit`.
struct count_bytes {
  static constexpr unsigned wire_id = 25;

  user_id user{};
  std::uint32_t day = 0;
  std::uint64_t bytes = 0;
  std::uint64_t limit = 0;
};

/// Deletes the rows of the shard's event feed before `begin`. Starts the feed
/// again if it was stopped.
struct trim_feed {
  static constexpr unsigned wire_id = 30;

  feed_position begin = 0;
};

/// Deletes all rows of the shard's event feed. The shard writes no more until
/// the next `trim_feed`.
struct stop_feed {
  static constexpr unsigned wire_id = 43;
};

/// Sets the status that the user wants to show, in the user's shard. `fresh` is
/// false if nothing changes. `user_not_found`: there is no such user.
struct choose_status {
  static constexpr unsigned wire_id = 26;

  user_id user{};
  presence_status status = presence_status::online;
  unix_ms now_ms = 0;
};

// -- long jobs (model/log/job.hpp) --------------------------------------------

/// Takes one step of the shard's oldest job. `fresh` is false if there is none.
struct advance_job {
  static constexpr unsigned wire_id = 35;
};

/// Starts a purge of the text that was removed so far, and of the text that the
/// shard's jobs will remove. `fresh` is false if no new purge is needed.
/// Result: `purge_result`.
struct start_purge {
  static constexpr unsigned wire_id = 36;

  unix_ms now_ms = 0;
};

// -- commands of the control group. It takes no others, and no other shard
// takes these.

/// Gives a new node its number: `wanted`, or else the lowest unused one, or
/// else that of the node that was forgotten first. Takes a forgotten node back.
/// `node_taken`: `wanted` was used before, or no number is left.
/// Result: `admission_result`.
struct admit_node {
  static constexpr unsigned wire_id = 7;

  std::string cluster_address{};
  std::string client_url{};
  std::optional<node_id> wanted{};
  unix_ms now_ms = 0;
  /// Random, not 0. A second try with the same value gets the same number, so a
  /// lost answer leaves no unused node behind. 0: always a new number.
  std::uint64_t attempt = 0;
  std::string zone{};

  static constexpr std::tuple added_fields{added_field{&admit_node::zone, 3}};
};

/// Takes a node out of the map, until it asks to join again. `unavailable`: the
/// map has changed since `map_version`. `node_not_found`.
struct forget_node {
  static constexpr unsigned wire_id = 141;
  static constexpr version_number added_in = 3;

  node_id node{};
  std::uint64_t map_version = 0;
};

/// `node_not_found`: there is no such node, or it was removed for good.
struct set_node_state {
  static constexpr unsigned wire_id = 8;

  node_id node{};
  node_state state = node_state::active;
};

/// Stores where a node says that it is. `node_not_found` as above.
struct set_node_address {
  static constexpr unsigned wire_id = 9;

  node_id node{};
  std::string cluster_address{};
  std::string client_url{};
  std::string zone{};

  static constexpr std::tuple added_fields{
    added_field{&set_node_address::zone, 3}};
};

/// Sets which nodes should have these shards, for all rows or none.
/// `bad_request`: no nodes, a node twice, or no such shard. `node_not_found`.
struct place_shards {
  static constexpr unsigned wire_id = 10;

  std::vector<placement_row> rows{};
};

/// An empty value removes the setting. `conflict`: the cluster already has
/// another id, or the setting does not have the value `before`. `too_large`:
/// there are too many keys.
struct set_setting {
  static constexpr unsigned wire_id = 11;

  std::string name{};
  std::string value{};
  /// Only if the setting has this value now. Empty: only if it does not exist.
  std::optional<std::string> before{};
};

/// Raises the cluster version. The first one also records the number of shards.
/// `fresh` is false if the version is that high already. `conflict`: another
/// number of shards. `unavailable`: the map has changed since `map_version`, so
/// it may have a node that nobody has checked.
struct raise_version {
  static constexpr unsigned wire_id = 37;

  cluster_format format{};
  std::uint64_t map_version = 0;
};

// -- profiles and the directory -----------------------------------------------

/// Changes the fields that are set. `user_not_found`.
struct set_profile {
  static constexpr unsigned wire_id = 57;

  user_id user{};
  std::optional<std::string> name{};
  std::optional<std::string> about{};
  unix_ms now_ms = 0;
  std::optional<file_id> avatar{}; // an empty id removes it
};

/// Starts a `directory_job`, unless the shard has its index already.
struct start_directory {
  static constexpr unsigned wire_id = 58;
};

// -- all commands, by subject -------------------------------------------------
// storage/apply/apply_X.cpp applies the `commands_of_X`. A subject with a
// header of its own has its list there.

using commands_of_accounts
  = type_list<create_user, put_user, grant_tokens, end_all_tokens, end_token,
              set_password, rehash_password, log_out_user, start_reset,
              finish_reset, sign_on, bind_identity, register_device,
              unregister_device, fence_key, revoke_grants, reserve_names,
              try_code, set_second_factor, remove_second_factor>;
using commands_of_control
  = type_list<admit_node, set_node_state, set_node_address, place_shards,
              set_setting, raise_version, forget_node>;
using commands_of_conversations
  = type_list<create_conversation, finish_outbox, trim_feed, stop_feed,
              delete_conversation, add_people, remove_people, mute_member,
              set_roles, update_conversation>;
using commands_of_directory = type_list<set_profile, start_directory>;
using commands_of_jobs = type_list<advance_job, start_purge>;
using commands_of_messages
  = type_list<append_message, import_messages, advance_mark, edit_message,
              delete_message, react_message, pin_message, advance_mark_batch>;
using commands_of_retention = type_list<expire_entries>;
using commands_of_users
  = type_list<set_last_seen, choose_status, count_bytes, put_membership,
              add_contact, remove_contact, note_watcher, note_reach, queue_push,
              finish_unpushed, finish_push, note_notification>;

using command = large_variant<joined_lists<
  commands_of_accounts, commands_of_buttons, commands_of_control,
  commands_of_conversations, commands_of_directory, commands_of_files,
  commands_of_hooks, commands_of_invites, commands_of_jobs, commands_of_logins,
  commands_of_messages, commands_of_preferences, commands_of_removals,
  commands_of_reports, commands_of_retention, commands_of_streams,
  commands_of_users>>;
extern template class large_variant<command::types>;

/// Whether a replica takes the command although its disk is nearly full. These
/// take access or data away, or replace a small row.
[[nodiscard]] bool works_on_full_disk(const command& command);

// -- the bytes of commands. The payload of a log entry is one batch: the
// cluster version in which every replica applies it (one byte), and then a list
// of commands as support/codec.hpp writes it.

/// One command's bytes, without the batch around it.
[[nodiscard]] std::string encode_command(const command& command);
/// Also tells the lowest cluster version that has the command and its fields.
[[nodiscard]] std::string encode_command(const command& command,
                                         version_number& needed);

/// Reads one command; empty if the bytes are not exactly one command.
[[nodiscard]] std::optional<command> decode_command(std::string_view bytes);

/// Puts encoded commands into one entry's payload.
[[nodiscard]] std::string encode_batch(std::span<const std::string> commands,
                                       version_number version
                                       = this_program().highest);

/// The cluster version of an entry's payload. 0: it is empty.
[[nodiscard]] version_number version_of_batch(std::string_view payload);

/// Reads an entry's payload; empty if it is malformed, or of a version that
/// this program does not know.
[[nodiscard]] std::optional<std::vector<command>>
decode_batch(std::string_view payload);

} // namespace caucus
