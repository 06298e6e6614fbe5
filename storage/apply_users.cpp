// Applies the commands for one user: account, presence, contacts and devices.
#include "model/limits.hpp"
#include "model/token_rule.hpp"
#include "storage/records.hpp"
#include "storage/state_machine.hpp"

#include <algorithm>

namespace caucus::storage {

namespace {

/// Revokes all tokens issued until now. With an external issuer, the list of
/// single revoked tokens stays: clocks differ, so one of them may have a later
/// time than `now_ms`.
void begin_epoch(token_rule& tokens, unix_ms now_ms) {
  ++tokens.epoch;
  tokens.since_ms = std::max(tokens.since_ms, now_ms);
  if (tokens.issuer == 0)
    tokens.ended.clear(); // the epoch has ended them too
}

/// Returns the later time, because commands can overtake each other. If
/// `before` is far ahead, it came from a wrong clock and does not count.
unix_ms seen_after(unix_ms before, unix_ms now) {
  constexpr unix_ms late_max = 60'000; // how long a command may be under way
  return before - now > late_max ? now : std::max(before, now);
}

struct user_commands : state_machine {
  apply_result on(const create_user& command) {
    if (!valid_user_id(command.user.value()))
      return {.error = errc::bad_request};
    if (shard_of(command.user) != shard_)
      return {.error = errc::internal};
    auto key = keys_.user(command.user);
    if (view_.exists(key))
      return {.error = errc::user_exists};
    view_.put(key, user_row{.user = command.user,
                            .name = command.name,
                            .created_ms = command.now_ms,
                            .role = command.role});
    view_.put(keys_.credentials(command.user),
              credentials_row{.password_hash = command.password_hash,
                              .tokens = {.issuer = command.issuer}});
    // `now_ms` comes from the node where the user registered, whose clock may
    // be wrong. So it does not advance the shard's clock: only the leader's
    // times do.
    put_event({.kind = feed_kind::user_changed,
               .name = command.user.value(),
               .at_ms = command.now_ms,
               .log_seconds = view_.clock(shard_, keys_).seconds});
    return {.fresh = true, .untold = true};
  }

  apply_result on(const put_user& command) {
    if (!valid_user_id(command.user.value()))
      return {.error = errc::bad_request};
    if (shard_of(command.user) != shard_)
      return {.error = errc::internal};
    const auto key = keys_.user(command.user);
    user_row row;
    const bool created = !view_.read(key, row);
    if (created)
      row = {.name = command.user.value(), .created_ms = command.now_ms};
    credentials_row login;
    view_.read(keys_.credentials(command.user), login);
    if (auto verdict = check_put(command, row, created, login);
        verdict.error != errc::none)
      return verdict;
    const auto before = row;
    row.name = command.name.value_or(row.name);
    row.data = command.data.value_or(row.data);
    row.role = command.role.value_or(row.role);
    row.disabled = command.disabled.value_or(row.disabled);
    const auto hash = command.password_hash.value_or(login.password_hash);
    const bool locks_out
      = hash != login.password_hash || (row.disabled && !before.disabled);
    if (!created && row == before && !locks_out)
      return {};
    view_.put(key, row);
    note_event(feed_kind::user_changed, command.user.value(), {},
               command.now_ms);
    if (created && row.role == user_role::service)
      login.tokens.issuer = key_issuer(); // an operator can add its key later
    login.tokens.disabled = row.disabled;
    login.password_hash = hash;
    if (locks_out)
      begin_epoch(login.tokens, command.now_ms);
    view_.put(keys_.credentials(command.user), login);
    return {.fresh = true,
            .outbox_rows = locks_out ? drop_devices(command.user) : 0,
            .created = created,
            .untold = true};
  }

  static apply_result check_put(const put_user& command, const user_row& row,
                                bool created, const credentials_row& login) {
    const auto role = command.role.value_or(row.role);
    const bool is_service = role == user_role::service;
    // The name of a program's key must not become the name of a person.
    if (!created && is_service != (row.role == user_role::service))
      return refused(
        errc::conflict,
        "a person cannot become a service, nor a service a person");
    if (command.password_hash && (login.tokens.issuer != 0 || is_service))
      return no_password_here();
    // Only the key decides what its user may do. To stop it, remove the key.
    const bool other_rights
      = command.disabled.value_or(false) || role != row.role;
    if (other_rights && login.tokens.issuer == key_issuer())
      return refused(errc::forbidden,
                     "the service key decides what this user may do");
    return {};
  }

  static apply_result no_password_here() {
    return refused(errc::forbidden,
                   "this user logs in with a key or through an external "
                   "issuer, and cannot have a password");
  }

  /// Removes all devices, because an intruder may have registered one. Returns
  /// the number of outbox rows.
  std::uint32_t drop_devices(const user_id& user) {
    return on(set_device{user, {}, false}).outbox_rows;
  }

  apply_result on(const end_tokens& command) {
    auto key = keys_.credentials(command.user);
    credentials_row row;
    if (!view_.read(key, row))
      return {.error = errc::user_not_found};
    auto& tokens = row.tokens;
    std::erase_if(tokens.ended, [&](const ended_token& one) {
      return one.hash == command.hash;
    });
    // Forget expired tokens only when the list is full. If a leader's clock
    // were days ahead, forgetting them early would let logged-out users in
    // again.
    if (tokens.ended.size() >= limits::ended_tokens_max)
      std::erase_if(tokens.ended, [&](const ended_token& one) {
        return one.expires_ms <= command.now_ms;
      });
    apply_result result{.fresh = true};
    if (command.hash != 0 && tokens.ended.size() < limits::ended_tokens_max) {
      tokens.ended.push_back({command.hash, command.expires_ms});
    } else {
      begin_epoch(tokens, command.now_ms);
      result.outbox_rows = drop_devices(command.user);
    }
    view_.put(key, row);
    return result;
  }

  apply_result on(const set_password& command) {
    auto key = keys_.credentials(command.user);
    credentials_row row;
    if (!view_.read(key, row))
      return {.error = errc::user_not_found};
    if (row.tokens.issuer != 0)
      return no_password_here();
    if (row.tokens.epoch != command.epoch)
      return refused(
        errc::conflict,
        "the user's tokens were revoked in the meantime; log in again");
    row.password_hash = command.password_hash;
    begin_epoch(row.tokens, command.now_ms);
    view_.put(key, row);
    return {.fresh = true, .outbox_rows = drop_devices(command.user)};
  }

  apply_result on(const set_last_seen& command) {
    auto key = keys_.user(command.user);
    user_row row;
    if (!view_.read(key, row))
      return {.error = errc::user_not_found};
    const bool online = command.status != presence_status::offline;
    const auto status = online ? row.chosen : presence_status::offline;
    const auto seen = seen_after(row.last_seen_ms, command.last_seen_ms);
    if (seen == row.last_seen_ms && status == row.status)
      return {};
    if (online != (row.status != presence_status::offline)) {
      auto mark = keys_.online(command.user.value());
      online ? view_.put(mark, online_row{}) : view_.erase(mark);
    }
    row.last_seen_ms = seen;
    row.status = status;
    view_.put(key, row);
    return {.fresh = true};
  }

  /// A user who hides while online gets this moment as the time last seen.
  apply_result on(const choose_status& command) {
    auto key = keys_.user(command.user);
    user_row row;
    if (!view_.read(key, row))
      return {.error = errc::user_not_found};
    if (command.status == presence_status::offline)
      return {.error = errc::bad_request};
    if (command.status == row.chosen)
      return {};
    row.chosen = command.status;
    if (row.status != presence_status::offline) {
      row.status = command.status;
      row.last_seen_ms = seen_after(row.last_seen_ms, command.now_ms);
    }
    view_.put(key, row);
    return {.fresh = true};
  }

  apply_result on(const count_bytes& command) {
    if (!view_.exists(keys_.user(command.user)))
      return {.error = errc::user_not_found};
    auto key = keys_.written(command.user);
    written_row row;
    view_.read(key, row); // no row: start from zero
    // A command for the day before counts for the stored day, because its
    // node's clock is a little behind. An even older day means that the last
    // leader's clock was days ahead, so start again.
    if (command.day > row.day || command.day + 1 < row.day)
      row = {.day = command.day};
    row.bytes += command.bytes;
    view_.put(key, row);
    return {.error
            = row.bytes >= command.limit ? errc::quota_exceeded : errc::none,
            .fresh = true};
  }

  apply_result on(const link_conversation& command) {
    if (!valid_user_id(command.user.value())
        || !valid_conv_id(command.link.conv.value()))
      return {.error = errc::bad_request};
    if (shard_of(command.user) != shard_)
      return {.error = errc::internal};
    auto key = keys_.user_conversation(command.user, command.link.conv.value());
    conversation_link before;
    if (view_.read(key, before) && before.version >= command.link.version)
      return {.seq = before.version}; // the courier compares it
    view_.put(key, command.link);
    // If the user has devices, tell the new conversation about them.
    const bool reached
      = !command.link.gone && view_.exists(keys_.devices(command.user));
    return {.fresh = true,
            .outbox_rows
            = reached ? put_reach(command.user, command.link.conv, true) : 0};
  }

  // -- contacts, and who watches a user --------------------------------------

  apply_result on(const set_contact& command) {
    if (!valid_user_id(command.contact.value())
        || command.contact == command.user)
      return {.error = errc::bad_request};
    if (shard_of(command.user) != shard_)
      return {.error = errc::internal};
    const auto self = keys_.user(command.user);
    user_row row;
    if (!view_.read(self, row))
      return {.error = errc::user_not_found};
    const auto key = keys_.contact(command.user, command.contact.value());
    if (view_.exists(key) == command.on)
      return {};
    if (command.on && row.contacts >= limits::contacts_max)
      return too_many(limits::contacts_max, "contacts of a user");
    if (command.on) {
      view_.put(key, contact_row{});
      ++row.contacts;
    } else {
      view_.erase(key);
      --row.contacts;
    }
    view_.put(self, row);
    const watcher_row watcher{.watcher = command.user, .gone = !command.on};
    outbox_row work{.user = command.contact, .watcher = watcher};
    return {.fresh = true, .outbox_rows = put_outbox({std::move(work)})};
  }

  apply_result on(const note_watcher& command) {
    if (!valid_user_id(command.user.value())
        || !valid_user_id(command.row.watcher.value()))
      return {.error = errc::bad_request};
    if (shard_of(command.user) != shard_)
      return {.error = errc::internal};
    const auto key = keys_.watcher(command.user, command.row.watcher.value());
    watcher_row before;
    if (view_.read(key, before) && before.version >= command.row.version)
      return {};
    view_.put(key, command.row);
    return {.fresh = true};
  }

  // -- push notifications ----------------------------------------------------

  /// Without a name, `on` = false removes all devices.
  apply_result on(const set_device& command) {
    if (shard_of(command.user) != shard_)
      return {.error = errc::internal};
    if (!view_.exists(keys_.user(command.user)))
      return {.error = errc::user_not_found};
    const auto key = keys_.devices(command.user);
    devices_row row;
    const bool reached = view_.read(key, row);
    const auto before = row;
    std::erase_if(row.all, [&](const push_device& one) {
      return command.device.device.empty()
             || (one.device == command.device.device
                 && (command.on || command.device.target.empty()
                     || command.device.target == one.target));
    });
    if (command.on) {
      if (row.all.size() >= limits::push_devices_max)
        return too_many(limits::push_devices_max, "push devices of a user");
      row.all.push_back(command.device);
    }
    if (row == before)
      return {};
    row.all.empty() ? view_.erase(key) : view_.put(key, row);
    if (reached == !row.all.empty())
      return {.fresh = true};
    return {.fresh = true,
            .outbox_rows = put_reach(command.user, {}, !reached)};
  }

  std::uint32_t put_reach(const user_id& user, const conv_id& conv, bool on) {
    return put_outbox({{.user = user, .reach = push_reach{conv, on}}});
  }

  apply_result on(const note_reach& command) {
    if (shard_of(command.conv) != shard_)
      return {.error = errc::internal};
    auto* conv = view_.conversation(keys_, command.conv);
    const auto* member = view_.member(keys_, command.conv, command.user);
    if (conv == nullptr || member == nullptr)
      return {};
    const auto key = keys_.reach(command.conv, command.user.value());
    reach_row before;
    if (view_.read(key, before) && before.version >= command.version)
      return {};
    view_.put(key, reach_row{command.version, command.on});
    if (command.on != before.on) {
      command.on ? ++conv->row.reachable : --conv->row.reachable;
      view_.changed(*conv);
    }
    // A new member's first message may have been applied before this command.
    const bool lacks = member->row.delivered < conv->row.last_message;
    return {.fresh = true,
            .outbox_rows = command.on && lacks ? put_news(*conv) : 0};
  }

  apply_result on(const note_news& command) {
    if (shard_of(command.user) != shard_)
      return {.error = errc::internal};
    if (!view_.exists(keys_.devices(command.user)))
      return {};
    const auto key = keys_.push(command.user.value(), command.conv.value());
    push_row row;
    if (!view_.read(key, row))
      row.since_ms = command.now_ms;
    if (row.seq >= command.seq)
      return {};
    row.seq = command.seq;
    view_.put(key, row);
    return {.fresh = true, .outbox_rows = 1};
  }

  apply_result on(const finish_news& command) {
    const auto finish = [&]<class Row>(const std::string& key, Row row) {
      if (!view_.read(key, row) || row.seq > command.seq)
        return apply_result{};
      view_.erase(key);
      return apply_result{.fresh = true};
    };
    if (command.user.value().empty())
      return finish(keys_.news(command.conv.value()), news_row{});
    return finish(keys_.push(command.user.value(), command.conv.value()),
                  push_row{});
  }
};

} // namespace

std::optional<apply_result>
state_machine::apply_to_user(const command& command) {
  return apply_with(user_commands{*this}, command);
}

} // namespace caucus::storage
