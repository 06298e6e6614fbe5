// Messages that a client causes: its commands, the frames that it gets, and the
// work on its account. They pass between connections, relays, shards,
// conversations and users. Some go to other nodes, so the rule of
// support/codec.hpp holds: new fields go at the end and have a default.
#pragma once

#include "actors/messages/id_lease.hpp"
#include "auth/oidc/account_choice.hpp"
#include "model/accounts/token_rule.hpp"
#include "model/conversations/large_groups.hpp"
#include "model/frames/frame.hpp"
#include "model/limits.hpp"
#include "model/log/command.hpp"
#include "model/rights/user_rights.hpp"
#include "net/http/account_requests.hpp"
#include "net/outbound/sender.hpp"
#include "net/session/frame_sink.hpp"
#include "support/cancel_token.hpp"

#include <cstdint>
#include <memory>
#include <string>
#include <vector>

namespace caucus {

// -- commands of clients, on their way to the owner ---------------------------

/// A client's command about one conversation. Routed by `conv`. Ops: all msg_*,
/// all conv_* except conv_list, mark_*, typing_set, and presence_watch for a
/// group (asks for permission).
struct conv_call {
  conv_id conv;
  user_id user;
  session_id session;
  frame::op op;
  cancel_token by{};
  /// The user is invisible, so others do not see typing and marks.
  bool hidden = false;
  /// A service or an admin does this: may do what an owner may do, and need not
  /// be a member.
  bool privileged = false;
  std::optional<message_key> follows{}; // as in `append_message`
  std::optional<user_rights> rights{};
  /// When a `msg.send` reached its first node, for /metrics. 0: unknown.
  unix_ms arrived_ms = 0;
};

/// A client's command about its own user. Routed by `user`. Ops: presence_set,
/// presence_get, presence_watch for users (answers their presence), contact_*,
/// push_*, conv_list, sync. From a back end, about the user who is meant:
/// user_put, user_info (both answer user_reply), user_token.
struct user_call {
  user_id user;
  session_id session;
  frame::op op;
  cancel_token by{};
  key_list provenance{}; // the keys behind the sender
  /// The answer must not tell whether another user exists.
  bool hides_strangers = false;
};

/// A session of `user` on `node` began or ended. Routed by `user`.
struct session_up {
  user_id user;
  session_id session;
  node_id node;
  /// For a new leader: the session is older than
  /// limits::presence_repeat_age_max, so others have heard of it.
  bool again = false;
  /// Only the relay hears of this session, so nobody sees the user online.
  bool quiet = false;
  /// Empty: the client does not say. A change repeats this message.
  std::optional<bool> is_active{};
};
struct session_down {
  user_id user;
  session_id session;
  node_id node;
};

/// Does the user's shard still accept this token? Answers the user's row, with
/// status and role (user_reply), or bad_token or one of its reasons, forbidden
/// or user_not_found. The last also means that the token's issuer may claim the
/// account.
struct check_token {
  user_id user;
  token_facts token;
  bool lists_groups = false; // fills `user_reply::large_groups`
  bool is_key = false; // does only that, because each node checks keys itself
  second_factor_rule second_factor{}; // the setting, as the sender knows it

  static constexpr std::tuple added_fields{
    added_field{&check_token::second_factor, 3}};
};

/// Some of the user's tokens were revoked. Sessions end if `rule` does not
/// allow their token. The others read the user's role and rights again.
struct revoke_sessions {
  user_id user;
  token_rule rule;
};

/// Puts one encoded command into a shard's log; answered after apply.
struct propose {
  shard_id shard;
  shared_bytes command; // see `encode_command`
  /// Only if the replica leads in this term. 0: in any term.
  log_term term{};
  /// The cluster version that the command needs, or else errc::upgrade_pending.
  version_number needs = first_version;
};

/// Which of these users do not exist? errc::too_large: `adder` may not put one
/// of them into another conversation of this kind. For a group, removed people
/// do not exist.
struct find_users {
  std::vector<user_id> users;
  user_id adder{}; // empty: there is no limit
  conv_kind kind = conv_kind::group;
};

/// A page of the event feed of all shards. Answers frame::event_page, after up
/// to `wait_s` if there is no event yet.
/// errc::cursor_expired: events after the cursor were deleted. errc::forbidden:
/// the operator has turned the feed off.
struct list_events {
  frame::event_list request;
  user_id user{}; // whose turn it is at a reader. Empty: webhooks
  cancel_token by{};
};

/// Answers a row for each of these users that is or ever was online.
struct presence_query {
  std::vector<user_id> users;
};

// -- frames for clients -------------------------------------------------------

/// One encoded frame for one connection. All receivers share its bytes.
struct delivery {
  net::outgoing outgoing;
  /// The status that the receiving user has chosen. `offline`: it is not
  /// reported.
  presence_status own = presence_status::offline;
};

/// The leader that sent a frame: its shard and its term. Term 0: the frame does
/// not come from a leader, and its order does not matter.
struct frame_origin {
  shard_id shard;
  log_term term;
};

/// The user whose presence or profile a frame reports, for sessions that watch
/// the user.
struct user_update {
  frame::presence_row row;     // no user: the frame is about none
  std::vector<conv_id> groups; // the user's groups
  /// Watchers who get nothing, because of a block. Sorted.
  std::vector<user_id> hidden_from{};
  /// Instead of all the above: a block now hides this user from the frame's
  /// receivers, also in batches that still wait.
  user_id withdrawn{};
  /// The frame has the user's profile instead. `row` only names the user.
  bool is_profile = false;
};

/// A frame for every session of these users on the relay's thread.
struct fan_out {
  std::shared_ptr<const std::vector<user_id>> users{};
  delivery content;
  /// Skips this user's sessions (for typing). Empty: skips nobody.
  user_id except{};
  /// These members of the frame's conversation get it, too. `users` is sorted.
  std::optional<group_audience> group{};
  /// `users` are new in the channel of the frame's conversation.
  bool joins = false;
  frame_origin by = {};
  /// Sessions that watch this user get the frame, too. `users` is sorted then.
  user_update about = {};
  /// `users` have left the frame's conversation, so they stop watching it.
  bool leaves = false;
  /// Only for a new message: as in `conv_call`.
  unix_ms arrived_ms = 0;
  bool is_typing = false;
  /// Skips the session that has set a mark. 0: skips none.
  session_id except_session{};
  /// All members may see this mark, however few of them get the frame.
  bool is_public = false;

  static constexpr std::tuple added_fields{
    added_field{&fan_out::is_typing, 3},
    added_field{&fan_out::except_session, 3},
    added_field{&fan_out::is_public, 3}};

  /// Typing, and the presence of others: a full queue may drop these.
  /// Not a user's own status, and not the event that a block causes.
  [[nodiscard]] bool is_expendable() const noexcept {
    return is_typing || (is_about_user() && !about.is_profile);
  }

  /// Whether it goes to the sessions that watch its group, instead of `users`.
  [[nodiscard]] bool is_for_watchers() const noexcept {
    return is_typing && users->empty();
  }

  [[nodiscard]] bool is_about_user() const noexcept {
    return !about.row.user.value().empty();
  }

  /// A mark, typing or presence event that not only its own user may see.
  /// Readers of the event feed may ask for these.
  [[nodiscard]] bool is_live_event() const noexcept {
    return content.outgoing.kind == net::traffic::ephemeral && !about.is_profile
           && (is_public || users->size() > 1 || is_about_user()
               || is_for_watchers());
  }
};

/// From a relay to a conversation whose frames come faster than it serves them.
struct slow_down {
  conv_id conv;
  std::uint64_t interval_us = 0; // between two of them that were served
  std::uint32_t frames = 0;      // that wait
};

/// Other nodes shall send this node the frames of these channels, or no longer
/// (cluster/pubsub/channel.hpp).
struct subscribe_channels {
  std::vector<std::string> names;
};
struct unsubscribe_channels {
  std::vector<std::string> names;
};

/// A connection is about to check this user's token. From the answer on, the
/// user's frames and revocations reach this node.
struct expect_session {
  user_id user;
  /// From each answer to `check_token`. Their frames reach this node, too.
  std::vector<conv_id> large_groups{};
};

/// The users whose presence a connection watches from now on, besides those
/// whom it hears of anyway. Null: nobody.
struct watch_list {
  std::shared_ptr<const std::vector<user_id>> users;
};

/// A connection wants to watch a group's presence and typing. It asks the
/// relay first, then the conversation for permission. So a user who is removed
/// from the group between the two answers hears nothing.
struct watch_group {
  enum class step : std::uint8_t { ask, grant, drop, last = drop };
  conv_id conv; // empty in `drop`: all groups
  step stage = step::ask;
};

/// All clients of the node may have missed something, so they get `resync`.
struct resync_clients {};

/// A connection asks its relay for a caf::tick_atom after this time. So there
/// is one timer for each thread, not one for each client.
struct wake_me {
  std::uint32_t after_ms = 0;
};

/// A text frame that the socket bridge hands to its connection.
struct frame_in {
  std::string text;
};

struct socket_closed {};

/// The client must leave this node: tell it so, then close the connection.
struct go_away {
  std::uint32_t delay_ms = 0;
  std::string url;
  /// For relays: how many clients to send away. 0: all, and all later ones.
  std::uint32_t clients = 0;
};

// -- the shard and its actors -------------------------------------------------

/// A block between the two people of this direct conversation has begun or
/// ended on disk. Answers `done` when the conversation's actor knows of it.
struct block_changed {
  conv_id conv;
};

/// Tells the people who know this user the profile that is on disk, and answers
/// that profile.
struct profile_changed {
  user_id user;
};

/// An idle conversation asks its shard whether it may end. It may if no call is
/// on its way: the shard has forwarded `handled` calls and no more.
struct retire {
  conv_id conv;
  std::uint64_t handled = 0;
};

/// From a presence actor to its shard: what others see of the user. With `gone`
/// the actor asks to end, as with `retire`.
struct presence_changed {
  frame::presence_row row;
  /// As `user_row::status`. A new presence actor starts with it.
  presence_status stored = presence_status::offline;
  bool gone = false;
  std::uint64_t handled = 0;
  /// Others were not told, because of overload. Asks for a flush after it.
  bool is_postponed = false;
};

/// The shard's outbox has rows, or its feed has events that no client is sent.
struct outbox_ready {
  shard_id shard;
  std::uint32_t rows = 0; // new ones
  bool feed_only = false;

  void add(const apply_result& result) {
    rows += result.outbox_rows;
    feed_only |= result.feed_only;
  }
};

/// The result of one outbound request. `job` is the caller's number for it.
struct push_done {
  std::uint64_t job = 0;
  outbound::answer answer;
};

/// Asks for `count` message ids above `floor`, all of one millisecond.
struct lease_ids {
  std::uint32_t count = 1;
  message_id floor;
};

// -- accounts -----------------------------------------------------------------

/// Asks for the password's hash. The answer is empty if memory is short.
struct make_hash {
  std::string password;
};

/// Checks a password. An empty hash takes as long, and never matches.
struct check_hash {
  std::string hash;
  std::string password;
};

struct register_account {
  net::credentials who;
};

struct open_invite_link {
  std::string code;
};

struct login_account {
  net::credentials who;
};

/// A person whom the provider for single sign-on has confirmed.
struct sign_on_account {
  std::string identity{};
  auth::oidc::newcomer newcomer{}; // only if the identity has no account
  std::string name{};              // as the provider has it
  std::string invite{};
  std::string activation{};
  std::optional<user_role> role{};
  net::caller from{};
};

/// Ends this token's login, or all tokens of its user.
struct logout_account {
  std::string token;
  bool everywhere = false;
};

/// Exchanges a valid token for a new one.
struct refresh_token {
  std::string token;
  net::caller from{};
};

/// `from` describes the caller's own login, if the list lacks it.
struct list_logins {
  std::string token;
  net::caller from{};
};
struct end_logins {
  std::string token;
  net::caller from{};
  std::string id{}; // or `net::other_logins`
};

/// Also ends all tokens of the user, and answers with a new one.
struct change_password {
  std::string token;
  std::string password;
  std::string new_password;
  net::caller from{};
};

struct read_second_factor {
  std::string token;
};

struct change_second_factor {
  net::second_factor_change request;
};

/// An operator takes it off.
struct remove_users_second_factor {
  user_id user;
};

struct open_reset_link {
  net::reset_request request;
};

/// Answers the token's user, or errc::forbidden if that is no operator.
struct identify_operator {
  std::string token;
};

} // namespace caucus
