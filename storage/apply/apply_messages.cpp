// Applies the commands for messages, edits, reactions, pins and read marks. A
// new message gets its seq here. An edit or reaction is an entry of its own in
// the conversation's log, so clients that were away see it later. It also
// changes the row of the message, so history pages show the current state.
// Sending a message passes here, so this code must be fast.
#include "model/frames/cost.hpp"
#include "model/ids.hpp"
#include "model/limits.hpp"
#include "model/snowflake.hpp"
#include "storage/apply/state_machine.hpp"

#include <algorithm>
#include <chrono>
#include <utility>

namespace caucus::storage {

namespace {

// Uses the time of the log, not a clock: all replicas must agree, and a wrong
// clock must not let a message in twice.
bool too_old(const dedupe_row& row, std::uint32_t now) {
  constexpr std::chrono::seconds age_max{limits::dedupe_age_max};
  // Signed, because a repaired log starts its time again from zero.
  return std::chrono::seconds{std::int64_t{now} - row.log_seconds} > age_max;
}

std::size_t users_of(const std::vector<reaction_row>& reactions) {
  std::size_t count = 0;
  for (const auto& one : reactions)
    count += one.users.size();
  return count;
}

/// Adds the reaction. The result is `fresh` if it is new, an error at a limit.
apply_result put_on(stored_message& target, const react_message& command) {
  auto& all = target.reactions;
  auto i = std::ranges::find(all, command.text, &reaction_row::text);
  if (i != all.end() && std::ranges::binary_search(i->users, command.from))
    return {};
  if (i == all.end() && all.size() >= limits::reactions_max)
    return too_many(limits::reactions_max, "different reactions to a message");
  if (users_of(all) >= limits::reaction_users_max)
    return too_many(limits::reaction_users_max, "reactions to a message");
  if (i == all.end())
    i = all.insert(i, {command.text, {}});
  i->users.insert(std::ranges::upper_bound(i->users, command.from),
                  command.from);
  return {.fresh = true};
}

apply_result take_off(stored_message& target, const react_message& command) {
  auto& all = target.reactions;
  const auto i = std::ranges::find(all, command.text, &reaction_row::text);
  if (i == all.end())
    return {};
  const bool was_there = std::erase(i->users, command.from) > 0;
  if (i->users.empty())
    all.erase(i);
  return {.fresh = was_there};
}

struct message_commands : state_machine {
  apply_result on(const append_message& command) {
    auto* conv = view_.conversation(keys_, command.conv);
    if (conv == nullptr)
      return {.error = errc::conv_not_found};
    if (const auto& earlier = command.follows;
        earlier
        && !view_.exists(
          keys_.dedupe(command.conv, earlier->from, earlier->cid)))
      return refused(errc::unavailable, "an earlier message is not stored yet");
    apply_result result{.fresh = true, .id = command.id, .ts = command.ts};
    if (conv->row.unannounced
        && (command.privileged
            || !peer_in(command.conv, command.from).value().empty()))
      result.users = announce(*conv, result.outbox_rows);
    auto* sender = view_.member(keys_, command.conv, command.from);
    if (sender == nullptr && !command.privileged)
      return {.error = errc::conv_not_found};
    auto hash = message_hash(command.body, command.mentions);
    auto dedupe_key = keys_.dedupe(command.conv, command.from, command.cid);
    const auto now = log_seconds(snowflake::told_time(command.id, command.ts));
    if (const auto first = first_result(dedupe_key, hash, now)) {
      note_retry(command.conv, first->seq,
                 snowflake::told_time(command.id, command.ts));
      return *first;
    }
    const auto seq = next_seq(*conv, command.id);
    conv->row.last_message = seq;
    view_.put(keys_.message(command.conv, seq),
              stored_message{.id = command.id,
                             .from = command.from,
                             .cid = command.cid,
                             .body = command.body,
                             .mentions = command.mentions,
                             .ordinal = ++conv->row.ordinal,
                             .ts = command.ts});
    put_event({.name = command.conv.value(),
               .seq = seq,
               .at_ms = snowflake::told_time(command.id, command.ts),
               .log_seconds = now});
    view_.put(std::move(dedupe_key),
              dedupe_row{seq, command.id, hash, now, command.ts});
    if (sender != nullptr)
      mark_own(*sender, seq, conv->row.ordinal);
    result.seq = seq;
    if (conv->row.reachable > 0 && put_unpushed(*conv) > 0) {
      ++result.outbox_rows;
      result.units = conv->row.reachable; // the pusher tells each one's shard
    }
    return result;
  }

  /// Messages of the past get new ids and places, but keep their times, which
  /// must not move the log's clock. Nobody has to read them, so they are not
  /// counted, and there is nothing to push.
  apply_result on(const import_messages& command) {
    if (!command.privileged)
      return {.error = errc::forbidden};
    auto* conv = view_.conversation(keys_, command.conv);
    if (conv == nullptr)
      return {.error = errc::conv_not_found};
    apply_result result;
    if (conv->row.unannounced)
      result.users = announce(*conv, result.outbox_rows);
    const auto now = view_.clock(shard_, keys_).seconds;
    for (auto message : command.messages) {
      auto dedupe_key = keys_.dedupe(command.conv, message.from, message.cid);
      const auto hash = message_hash(message.body, message.mentions);
      if (const auto first = first_result(dedupe_key, hash, now)) {
        note_retry(command.conv, first->seq, snowflake::time_of(message.id));
        continue; // even if the content differs
      }
      result.seq = next_seq(*conv, message.id);
      conv->row.last_message = result.seq;
      message.on = true; // imported
      message.ordinal = conv->row.ordinal;
      view_.put(keys_.message(command.conv, result.seq), message);
      view_.put(std::move(dedupe_key),
                dedupe_row{result.seq, message.id, hash, now, message.ts});
      // With the time of the import, so that the times of the feed rise.
      put_event({.name = command.conv.value(),
                 .seq = result.seq,
                 .at_ms = snowflake::time_of(message.id),
                 .log_seconds = now},
                result.added);
      ++result.added;
    }
    result.fresh = result.added > 0;
    return result;
  }

  /// A late retry has put a message's text into the log again. If the message
  /// was edited or deleted since, that copy must go too.
  void note_retry(const conv_id& conv, message_seq seq, unix_ms at_ms) {
    stored_message message;
    if (view_.read(keys_.message(conv, seq), message)
        && message.changed != message_id{})
      note_removed_text(at_ms);
  }

  /// Writing implies having read.
  void mark_own(apply_view::member_entry& sender, message_seq seq,
                std::uint64_t ordinal) {
    sender.row.delivered = seq;
    sender.row.read = seq;
    sender.row.read_ordinal = ordinal;
    sender.row.shown.reset();
    view_.changed(sender);
  }

  /// Somebody writes the first message. Makes both users members, and adds the
  /// conversation to their lists. Returns the users who were not members
  /// before.
  std::vector<user_id> announce(apply_view::conversation_entry& conv,
                                std::uint32_t& outbox_rows) {
    auto& row = conv.row;
    std::vector<user_id> fresh;
    std::vector<outbox_row> memberships;
    for (const auto& user : sorted_unique(people_in(row.conv))) {
      if (view_.member(keys_, row.conv, user) == nullptr) {
        view_.put(keys_.member(row.conv, user.value()),
                  member_row{.user = user});
        fresh.push_back(user);
      }
      memberships.push_back(
        {.user = user,
         .membership = {.conv = row.conv,
                        .kind = row.kind,
                        .peer = peer_in(row.conv, user),
                        .since_ms = row.created_ms,
                        .version = message_seq{row.head.value() + 1}}});
    }
    row.unannounced = false;
    view_.changed(conv);
    outbox_rows = put_outbox(std::move(memberships));
    return fresh;
  }

  /// The result of the first command with this `cid`, or the error `conflict`
  /// if its content was different. Empty if the `cid` is new.
  std::optional<apply_result> first_result(const std::string& dedupe_key,
                                           std::uint64_t hash,
                                           std::uint32_t now) {
    dedupe_row before;
    if (!view_.read(dedupe_key, before) || too_old(before, now))
      return std::nullopt;
    if (before.body_hash != hash)
      return refused(errc::conflict,
                     "this cid was used before for something else");
    return apply_result{.seq = before.seq, .id = before.id, .ts = before.ts};
  }

  apply_result on(const advance_mark& command) {
    const auto at = find_context(command.conv, command.user);
    if (at.error != errc::none)
      return {.error = at.error};
    auto& row = at.self->row;
    auto head = at.conv->row.head;
    auto read = std::max(row.read, std::min(command.read, head));
    auto delivered
      = std::max({row.delivered, std::min(command.delivered, head), read});
    apply_result result{.delivered = delivered, .read = read};
    result.fresh = read != row.read || delivered != row.delivered
                   || (row.shown && !command.hidden);
    if (result.fresh) {
      if (!command.hidden)
        row.shown.reset();
      else if (!row.shown)
        row.shown = mark_pair{row.delivered, row.read};
      row.read_ordinal = ordinal_at(at.conv->row, read, row);
      row.read = read;
      row.delivered = delivered;
      view_.changed(*at.self);
    }
    return result;
  }

  /// Counts the messages up to `seq`. At the head it needs no read from disk.
  std::uint64_t ordinal_at(const conversation_row& conv, message_seq seq,
                           const member_row& before) {
    if (seq >= conv.last_message)
      return conv.ordinal;
    stored_message entry;
    if (seq == before.read || seq <= conv.start
        || !view_.read(keys_.message(conv.conv, seq), entry))
      return before.read_ordinal;
    return std::max(before.read_ordinal, entry.ordinal);
  }

  // -- edits, reactions and pins ---------------------------------------------

  /// Calls `f` unless the same `cid` was applied before: a late retry must not
  /// undo newer changes. Commands that changed nothing are remembered too.
  template <class Entry, class F>
  apply_result once(const Entry& entry, const std::string& content, F f) {
    if (entry.cid.empty())
      return f();
    const auto key = keys_.dedupe(entry.conv, entry.from, entry.cid);
    const auto hash = stable_hash(content);
    const auto now = log_seconds(snowflake::told_time(entry.id, entry.ts));
    if (const auto first = first_result(key, hash, now))
      return *first;
    auto result = f();
    if (result.error == errc::none)
      view_.put(key, dedupe_row{result.seq, entry.id, hash, now, entry.ts});
    return result;
  }

  apply_result on(const edit_message& command) {
    const auto at
      = find_context(command.conv, command.from, command.privileged);
    if (at.error != errc::none)
      return {.error = at.error};
    auto result = once(command,
                       "edit " + std::to_string(command.target.value()) + ' '
                         + command.body,
                       [&] { return charge_target(edit(at, command)); });
    // A late edit changes nothing, but may have put old text into the log.
    if (result.fresh
        || (!command.body.empty() && result.error != errc::forbidden))
      note_removed_text(snowflake::told_time(command.id, command.ts));
    return result;
  }

  apply_result edit(const context& at, const edit_message& command) {
    stored_message target;
    if (!find_target(at.conv->row, command.target, target))
      return {.error = errc::message_not_found};
    const bool erases = command.body.empty();
    if (target.from != command.from && !(erases && at.is_admin()))
      return refused(errc::forbidden,
                     erases ? "only the author, or a group's owners and "
                              "admins, may delete a message"
                            : "only the author may edit a message");
    if (target.body == command.body)
      return {};
    if (target.body.empty())
      return {.error = errc::message_not_found};
    // Clients compare the times of two edits, and the nodes' clocks differ.
    const auto before
      = target.changed == message_id{}
          ? 0
          : snowflake::told_time(target.changed, target.changed_ts);
    const auto ts = snowflake::told_time(command.id, command.ts) > before
                      ? command.ts
                      : before + 1;
    target.body = command.body;
    target.changed = command.id;
    target.changed_ts = ts;
    if (erases) {
      target.mentions.clear();
      target.reactions.clear();
      if (!target.on) // an imported one was never counted
        note_deleted(command.conv, target.ordinal);
      std::erase(at.conv->row.pins, target.seq);
    }
    view_.put(keys_.message(command.conv, target.seq), target);
    return put_entry(
      at, {.id = command.id,
           .from = command.from,
           .kind = erases ? message_kind::deleted : message_kind::edited,
           .target = target.seq,
           .ts = ts});
  }

  void note_deleted(const conv_id& conv, std::uint64_t ordinal) {
    const auto key = keys_.deleted(conv, deleted_row::run_of(ordinal));
    deleted_row row;
    view_.read(key, row); // no row: nothing deleted yet
    row.add(ordinal);
    view_.put(key, row);
  }

  apply_result on(const react_message& command) {
    const auto at
      = find_context(command.conv, command.from, command.privileged);
    if (at.error != errc::none)
      return {.error = at.error};
    return once(command,
                (command.on ? "react " : "unreact ")
                  + std::to_string(command.target.value()) + ' ' + command.text,
                [&] { return charge_target(react(at, command)); });
  }

  apply_result react(const context& at, const react_message& command) {
    stored_message target;
    if (!find_target(at.conv->row, command.target, target)
        || target.body.empty())
      return {.error = errc::message_not_found};
    const auto change
      = command.on ? put_on(target, command) : take_off(target, command);
    if (!change.fresh)
      return change;
    view_.put(keys_.message(command.conv, target.seq), target);
    return put_entry(at, {.id = command.id,
                          .from = command.from,
                          .kind = message_kind::reaction,
                          .target = target.seq,
                          .text = command.text,
                          .on = command.on,
                          .ts = command.ts});
  }

  apply_result on(const pin_message& command) {
    const auto at
      = find_context(command.conv, command.from, command.privileged);
    if (at.error != errc::none)
      return {.error = at.error};
    if (at.is_group() && !at.is_admin() && !at.conv->row.open)
      return refused(
        errc::forbidden,
        "only owners and admins may change the pins, unless the group is open");
    stored_message target;
    if (!find_target(at.conv->row, command.target, target)
        || target.body.empty())
      return {.error = errc::message_not_found};
    auto& pins = at.conv->row.pins;
    const auto found = std::find(pins.begin(), pins.end(), command.target);
    if (command.on == (found != pins.end()))
      return charge_target({});
    if (!command.on)
      pins.erase(found);
    else if (pins.size() < limits::pins_max)
      pins.push_back(command.target);
    else
      return too_many(limits::pins_max, "pins in a conversation");
    return put_entry(at, {.id = command.id,
                          .from = command.from,
                          .kind = message_kind::pinned,
                          .target = command.target,
                          .on = command.on,
                          .ts = command.ts});
  }

  /// Finds deleted messages too, but none of a deleted conversation.
  bool find_target(const conversation_row& conv, message_seq seq,
                   stored_message& out) {
    if (seq <= conv.start)
      return false;
    target_bytes = view_.read_bytes(keys_.message(conv.conv, seq), out);
    out.seq = seq;
    return target_bytes != 0 && out.is_message();
  }

  /// A small command rewrites the whole message with all its reactions.
  [[nodiscard]] apply_result charge_target(apply_result result) const {
    result.units += static_cast<std::uint32_t>(target_bytes / bytes_per_unit);
    return result;
  }

  std::size_t target_bytes = 0;
};

} // namespace

std::optional<apply_result>
state_machine::apply_to_messages(const command& command) {
  return apply_with(message_commands{*this}, command);
}

} // namespace caucus::storage
