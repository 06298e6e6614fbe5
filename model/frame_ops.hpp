// The commands that clients send (protocol.md), as structs.
//
// The node derives from a struct's fields how to treat the command:
// - `conv`: the command goes to the actor of that conversation. Without it, the
//   command goes to its user's shard.
// - `after`: the answer is a page, and few pages may be under way at once.
// - `cost()`: what it takes of the user's quotas. Without it, one unit of work.
#pragma once

#include "model/error.hpp"
#include "model/ids.hpp"
#include "model/large_variant.hpp"
#include "model/message.hpp"

#include <variant>

namespace caucus {

struct quota_cost {
  /// Counts for `limits::user_commands_per_second`. One unit is the work of one
  /// small message to a small group.
  std::size_t units = 1;
  /// About how many bytes the command stores for good, in each replica. They
  /// count for `limits::user_bytes_per_day`. 0: it stores nothing, or replaces
  /// old data. So a user beyond that limit can still read, mark and delete.
  std::size_t bytes = 0;
};

// How many rows, messages, people or bytes cost one unit, as measured on one
// node. Reading a row takes a few look-ups. Telling a person takes a look-up of
// sessions and often a write to a socket. A new member costs a whole unit: an
// entry in the log of that user's shard.
inline constexpr std::size_t rows_per_unit = 8;
inline constexpr std::size_t messages_per_unit = 16;
inline constexpr std::size_t people_per_unit = 200;
inline constexpr std::size_t bytes_per_unit = 8192;

/// A row with its key, plus the row that remembers its `cid`.
inline constexpr std::size_t row_bytes = 200;
/// A member's row in the group, plus one in the member's own list.
inline constexpr std::size_t member_bytes = 300;

[[nodiscard]] inline std::size_t
name_bytes(const std::vector<user_id>& users) noexcept {
  std::size_t bytes = 0;
  for (const auto& user : users)
    bytes += user.value().size();
  return bytes;
}

} // namespace caucus

namespace caucus::frame {

// -- commands: client to server -----------------------------------------------

using since_list = std::vector<std::pair<conv_id, message_seq>>;

struct hello {
  std::string token;
  std::string device;
  std::string agent;
  /// Absent: the client starts afresh and does not resume.
  std::optional<since_list> since;
  /// The session does not make its user appear online.
  bool quiet = false;
  /// Sets the status, as `presence_set` does, before others see the session.
  std::optional<presence_status> status{};
};

/// Replaces the session's token by a newer one of the same user.
struct token_renew {
  std::string token;
};

struct msg_send {
  conv_id conv;
  std::string cid;
  std::string body; // a JSON object, as the client's own bytes
  std::vector<user_id> mentions;

  [[nodiscard]] quota_cost cost() const {
    return {1 + body.size() / bytes_per_unit + mentions.size() / rows_per_unit,
            row_bytes + cid.size() + body.size() + name_bytes(mentions)};
  }
};

/// `msg.edit`, or `msg.delete` if `body` is empty.
struct msg_edit {
  conv_id conv;
  message_seq seq;
  std::string body;
  std::string cid{}; // empty: none

  [[nodiscard]] quota_cost cost() const {
    return {1 + body.size() / bytes_per_unit,
            body.empty() ? 0 : row_bytes + cid.size() + body.size()};
  }
};

struct msg_react {
  conv_id conv;
  message_seq seq;
  std::string text;
  bool on = true;
  std::string cid{}; // empty: none

  [[nodiscard]] quota_cost cost() const {
    return {1, on ? row_bytes + cid.size() + text.size() : 0};
  }
};

/// Pins a message in its conversation, or takes the pin off.
struct msg_pin {
  conv_id conv;
  message_seq seq;
  bool on = true;

  [[nodiscard]] quota_cost cost() const { return {1, on ? row_bytes : 0}; }
};

/// `msg.history`, or `conv.pins` if `pinned` is true.
struct msg_history {
  conv_id conv;
  std::optional<message_seq> before; // at most one of the two;
  std::optional<message_seq> after;  // none: the newest page
  std::uint32_t limit = 0;           // 0: the default
  /// The page must come from a replica that has at least this message.
  std::optional<message_seq> seen{};
  /// The page must have everything that was acknowledged before this command.
  bool linearizable = false;
  /// Only the pinned messages, the newest pin first. `before`: only messages
  /// that were pinned before that one.
  bool pinned = false;
};

/// `mark.delivered` and `mark.read`.
struct mark_set {
  conv_id conv;
  message_seq seq;
  bool read = false;
};

struct typing_set {
  conv_id conv;
  bool on = false;
};

struct conv_create {
  conv_kind kind = conv_kind::group;
  std::vector<user_id> members; // the caller may be left out
  std::string title;
  bool open = false;
  /// A retry with the same `cid` gets the same group. Empty: always a new one.
  std::string cid{};
  std::string data{}; // a JSON object of the product's own; empty: none

  [[nodiscard]] quota_cost cost() const {
    return {1 + members.size(), row_bytes + title.size() + data.size()
                                  + member_bytes * (1 + members.size())};
  }
};

/// `conv.add`, `conv.remove`; without `members`: `conv.join`, `conv.leave`.
struct conv_people {
  conv_id conv;
  std::vector<user_id> members;
  bool add = true;

  [[nodiscard]] quota_cost cost() const {
    return {2 + members.size(),
            add ? row_bytes + member_bytes * (1 + members.size()) : 0};
  }
};

/// `conv.update` becomes one of two structs: this one, or `conv_roles`.
struct conv_update {
  conv_id conv;
  std::optional<std::string> title;
  std::optional<bool> open;
  std::optional<std::string> data{};

  [[nodiscard]] quota_cost cost() const {
    return {1, row_bytes + (title ? title->size() : 0)
                 + (data ? data->size() : 0)};
  }
};
struct conv_roles {
  conv_id conv;
  std::vector<user_id> members;
  member_role role = member_role::member;

  [[nodiscard]] quota_cost cost() const {
    return {1 + members.size() / rows_per_unit,
            row_bytes + name_bytes(members)};
  }
};

struct conv_info {
  conv_id conv;
};

struct conv_list {
  std::string after; // the `next` of the page before; empty: from the start
  std::uint32_t limit = 0;
};

struct conv_members {
  conv_id conv;
  std::string after;
  std::uint32_t limit = 0;
};

struct presence_set {
  presence_status status = presence_status::online;

  /// Everybody who knows the user is told, at most `limits::presence_peers_max`
  /// people.
  [[nodiscard]] static quota_cost cost() { return {10, 0}; }
};

/// `presence.watch` and `presence.unwatch`, for users or for a group's members.
/// `presence.unwatch` without either ends all watches.
struct presence_watch {
  std::vector<user_id> users;
  bool on = true;
  conv_id conv = {};

  [[nodiscard]] quota_cost cost() const {
    return {1 + users.size() / rows_per_unit, 0};
  }
};

/// `contact.add` and `contact.remove`.
struct contact_set {
  user_id user;
  bool on = true;

  [[nodiscard]] quota_cost cost() const { return {2, on ? row_bytes : 0}; }
};

struct contact_list {
  std::string after; // the `next` of the page before; empty: from the start
  std::uint32_t limit = 0;
};

struct sync {
  since_list since;
  std::string after; // the `next` of the page before; empty: from the start

  [[nodiscard]] quota_cost cost() const {
    return {1 + since.size() / rows_per_unit, 0};
  }
};

/// `push.register`, or `push.unregister`, which only sets `device.device`.
struct push_set {
  push_device device;
  bool on = true;

  /// All of the user's conversations are told when the first device is added
  /// and when the last one is removed.
  [[nodiscard]] static quota_cost cost() { return {50, 0}; }
};

// -- commands of back ends, for services and admins only ----------------------

/// Creates a user, or changes the fields that are set.
struct user_put {
  user_id user;
  std::optional<std::string> name{};
  std::optional<std::string> data{};
  std::optional<user_role> role{};
  std::optional<bool> disabled{};
  /// Ends all tokens of the user. Empty: the user has no password any more.
  std::optional<std::string> password_hash{};
  /// Only creates the user, or changes one that has this origin. Empty: any.
  std::string origin{};
};

struct user_info {
  user_id user;
};

struct user_list {
  std::string after; // the `next` of the page before; empty: from the start
  std::uint32_t limit = 0;
};

/// Makes a token with which this user's front end logs in.
struct user_token {
  user_id user;
  std::uint32_t ttl_s = 0; // 0: limits::token_lifetime
};

/// Creates the group with this id, or changes what is set. Everybody in
/// `members` becomes a member; nobody is removed.
struct conv_put {
  conv_id conv;
  std::optional<std::string> title{};
  std::vector<user_id> members{};
  std::optional<bool> open{};
  std::optional<std::string> data{};
};

struct conv_delete {
  conv_id conv;
};

/// A page of the event feed.
struct event_list {
  std::string after{}; // a cursor; empty: only what happens from now on
  std::uint32_t limit = 0;
  std::vector<std::string> types{}; // names of events; empty: all
  std::uint32_t wait_s = 0;         // how long to wait for an event
};

/// Adds messages of the past, with their authors and times.
struct msg_import {
  conv_id conv;
  /// Only `from`, `ts`, `cid`, `body` and `mentions` are set.
  std::vector<stored_message> messages{};

  [[nodiscard]] quota_cost cost() const {
    std::size_t bytes = 0;
    for (const auto& one : messages)
      bytes += row_bytes + one.cid.size() + one.body.size()
               + name_bytes(one.mentions);
    return {1 + bytes / bytes_per_unit, bytes};
  }
};

using op = large_variant<std::variant<
  hello, msg_send, msg_history, mark_set, typing_set, conv_create, conv_list,
  conv_members, presence_set, sync, msg_edit, msg_react, conv_people,
  conv_update, conv_roles, conv_info, presence_watch, contact_set, contact_list,
  token_renew, push_set, msg_pin, user_put, user_info, user_list, user_token,
  conv_put, conv_delete, event_list, msg_import>>;

/// One command. Without `rid` there is no reply; an error is an event then.
struct command {
  std::optional<std::uint64_t> rid;
  frame::op op;
  user_id as{};            // for whom a service acts; empty: for itself
  std::string_view name{}; // the command's `op`, for the log
};

/// A command that could not be understood.
struct bad_command {
  std::optional<std::uint64_t> rid;
  errc code = errc::bad_request;
  std::string text;
  /// The frame is neither JSON nor CBOR, so that none of its commands was read.
  bool whole_frame = false;
};

/// One decoded WebSocket message: one or many commands, good or bad.
using incoming = std::vector<std::variant<command, bad_command>>;

} // namespace caucus::frame
