// Applies the Raft commands that maintain a user's session list. The session
// ids are also copied into the credentials row, so that authenticating a
// connection (`hello`) needs no extra read.
#include "model/limits.hpp"
#include "storage/apply/state_machine.hpp"
#include "storage/format/records.hpp"

#include <algorithm>

namespace caucus::storage {

namespace {

auto has_id(std::uint64_t id) {
  return [id](const login_info& login) { return login.id == id; };
}

struct login_rows {
  user_id user;
  credentials_row credentials{};
  logins_row logins{};
  devices_row devices{};

  /// Removes the matching sessions from the list, and returns them.
  std::vector<login_info> take_if(auto matches) {
    std::vector<login_info> taken;
    std::ranges::copy_if(logins.all, std::back_inserter(taken), matches);
    std::erase_if(logins.all, matches);
    return taken;
  }

  /// Picks the session to evict when a new login exceeds the session limit. A
  /// script that logs in on every run must evict its own sessions, not the one
  /// on its owner's phone.
  [[nodiscard]] std::uint64_t find_least_needed() const {
    const auto& newest = logins.all.back();
    const auto need = [&](const login_info& login) {
      return std::tuple{devices.has_login(login.id),
                        login.expires_ms > newest.renewed_ms,
                        login.agent != newest.agent};
    };
    return std::ranges::min_element(logins.all.begin(), logins.all.end() - 1,
                                    {}, need)
      ->id;
  }

  [[nodiscard]] bool allows(const record_login& command) const {
    const auto& rule = credentials.tokens;
    return command.by ? rule.allows(*command.by)
                      : !rule.disabled && rule.epoch == command.epoch;
  }
};

struct login_commands : state_machine {
  apply_result on(const record_login& command) {
    login_rows rows{command.user};
    if (!load(rows))
      return {.error = errc::user_not_found};
    if (!rows.allows(command))
      return {.error = errc::bad_token};
    auto& all = rows.logins.all;
    auto login = command.login;
    // Add one placeholder session for all tokens issued before the server
    // tracked this user's sessions. They all expire within one token lifetime
    // from now.
    if (!std::exchange(rows.credentials.lists_all_logins, true))
      all.push_back(
        {.id = earlier_logins_id,
         .expires_ms = login.renewed_ms + in_ms(limits::token_lifetime)});
    const auto before = rows.take_if(has_id(login.id));
    if (before.empty()) {
      login.is_adopted = command.by.has_value();
      ++rows.credentials.tokens.last_serial;
    } else {
      login.began_ms = before.front().began_ms;
      login.is_adopted = before.front().is_adopted;
      login.key_id = std::max(login.key_id, before.front().key_id);
      login.expires_ms = std::max(login.expires_ms, before.front().expires_ms);
    }
    all.push_back(login);
    const auto limit = limits::logins_max.in(version_);
    std::vector<login_info> ended;
    if (all.size() > limit)
      ended = rows.take_if(has_id(rows.find_least_needed()));
    auto result = store_and_end(rows, ended, login.renewed_ms);
    result.content
      = login_result{rows.credentials.tokens.last_serial, all.size() >= limit};
    return result;
  }

  apply_result on(const end_login& command) {
    login_rows rows{command.user};
    if (!load(rows))
      return {.error = errc::user_not_found};
    const auto ended = rows.take_if([&](const login_info& login) {
      return (login.id == command.id) != command.others;
    });
    return ended.empty() ? apply_result{}
                         : store_and_end(rows, ended, command.now_ms);
  }

  apply_result on(const expire_logins& command) {
    login_rows rows{command.user};
    if (!load(rows))
      return {.error = errc::user_not_found};
    const auto before = rows.logins.all;
    for (auto& login : rows.logins.all) {
      const login_state state{login, rows.devices.has_login(login.id)};
      login = state.kept_at(command.now_ms);
    }
    if (rows.logins.all == before)
      return {};
    store(rows);
    note_removed_text(command.now_ms);
    return {.fresh = true};
  }

  bool load(login_rows& rows) {
    view_.read(keys_.logins(rows.user), rows.logins);
    view_.read(keys_.devices(rows.user), rows.devices);
    return view_.read(keys_.credentials(rows.user), rows.credentials);
  }

  void store(login_rows& rows) {
    auto& ids = rows.credentials.tokens.login_ids;
    ids.clear();
    for (const auto& login : rows.logins.all)
      ids.push_back(login.id);
    view_.put(keys_.credentials(rows.user), rows.credentials);
    if (ids.empty())
      view_.erase(keys_.logins(rows.user));
    else
      view_.put(keys_.logins(rows.user), rows.logins);
  }

  /// Applies a nested command. Returns the number of tasks queued in the
  /// cross-shard outbox.
  std::uint32_t run(const command& part) {
    return apply(part, index_, version_).outbox_rows;
  }

  /// Stores the session list, and revokes the tokens and push devices of the
  /// `ended` sessions.
  apply_result store_and_end(login_rows& rows,
                             const std::vector<login_info>& ended,
                             unix_ms now_ms) {
    if (std::ranges::any_of(ended, has_id(earlier_logins_id)))
      rows.credentials.tokens.only_listed = true;
    store(rows); // store first: the nested commands below reread these rows
    std::uint32_t outbox_rows = 0;
    for (const auto& login : ended) {
      for (const auto& device : rows.devices.all)
        if (device.login == login.id)
          outbox_rows += run(unregister_device{rows.user, device.device});
      if (login.is_adopted
          && (version_ >= version_1_1 || !rows.credentials.tokens.only_listed))
        outbox_rows
          += run(end_token{rows.user, login.id, login.expires_ms, now_ms});
    }
    if (!ended.empty())
      note_removed_text(now_ms);
    return {.fresh = true, .outbox_rows = outbox_rows};
  }
};

} // namespace

apply_result state_machine::handle(command_view<commands_of_logins> command) {
  return command.pass_to(login_commands{*this});
}

} // namespace caucus::storage
