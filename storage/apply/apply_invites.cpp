// Applies the commands that create, revoke and use invite links.
#include "model/frames/cost.hpp"
#include "model/limits/invites.hpp"
#include "storage/apply/state_machine.hpp"

#include <algorithm>

namespace caucus::storage {

namespace {

struct invite_commands : state_machine {
  invite_state find_state(const invite_row& invite, unix_ms now_ms) {
    invite_facts facts{.is_fenced = is_fenced(invite.provenance),
                       .has_sanctions = has_sanctions()};
    if (invite.has_group()) {
      const auto at = find_context(invite.conv, invite.creator);
      facts.group = at.conv != nullptr ? &at.conv->row : nullptr;
      facts.creator = at.self != nullptr ? &at.self->row : nullptr;
    }
    return state_of(invite, facts, now_ms);
  }

  /// Loads and validates the invite link, and counts one use unless a use is
  /// already reserved for the user. The caller must store `invite`.
  apply_result take_use(const std::string& code, const user_id& user,
                        unix_ms now_ms, invite_row& invite) {
    if (!view_.read(keys_.invite(invite_id(code)), invite)
        || !code.starts_with(invite.code))
      return rejected(errc::forbidden, unknown_invite_text);
    if (const auto state = find_state(invite, now_ms);
        !admits(invite, state, user))
      return rejected(errc::forbidden, describe(state));
    if (invite.has_group()
        && view_.conversation(keys_, invite.conv)->row.member_count
             >= limits::members_max.in(version_))
      return {.error = errc::too_many_members};
    invite.uses += invite.is_reserved_for(user) ? 0 : 1;
    return {};
  }

  apply_result store(const invite_row& invite) {
    view_.put(keys_.invite(invite_id(invite.code)), invite);
    return {.fresh = true};
  }

  // -- creating and revoking invite links -------------------------------------

  apply_result on(const create_invite& command) {
    auto invite = command.invite;
    if ((invite.secret ? invite.code.size() != invite_id_size
                       : !valid_invite_code(invite.code))
        || !valid_user_id(invite.creator.value()))
      return {.error = errc::bad_request};
    if (shard_of_invite(invite.code) != shard_)
      return {.error = errc::internal};
    if (invite.has_group()) {
      const auto at
        = find_context(invite.conv, invite.creator, invite.privileged);
      if (at.error != errc::none)
        return {.error = at.error};
      if (!at.is_group())
        return rejected(errc::forbidden,
                        "this operation is only available in groups");
      if (at.conv->row.is_group_dm)
        return rejected(errc::forbidden,
                        "a group direct message has no invite links");
      if (!rights_in(at.conv->row, command.rights, invite.privileged)
             .has(right::invite))
        return rejected(errc::forbidden, describe_missing(right::invite));
      if (!at.is_admin() && !at.conv->row.open)
        return rejected(
          errc::forbidden,
          "only owners and admins may invite users to a private group");
      if (auto rejection = rejection_of_invite(at, invite.created_ms))
        return std::move(*rejection);
      invite.group_start = at.conv->row.start;
    }
    if (invite_row old; view_.read(keys_.invite(invite_id(invite.code)), old))
      return {.error = old.code.starts_with(invite.code) ? errc::none
                                                         : errc::conflict};
    const auto older = read_invites_of(invite.creator);
    const auto units = reading{.rows = 2 * older.size()}.units();
    if (!make_room(older, invite.created_ms))
      return too_many(limits::invites_per_creator_max,
                      "active invite links; revoke some first");
    store(invite);
    for (auto& key : index_keys(invite))
      view_.put(std::move(key), invite_index_row{});
    return {.fresh = true, .units = units};
  }

  [[nodiscard]] std::vector<row_key<invite_index_row>>
  index_keys(const invite_row& invite) const {
    std::vector keys{
      keys_.invite_index(invite.creator.value(), invite_id(invite.code))};
    if (invite.has_group())
      keys.push_back(
        keys_.invite_index(invite.conv.value(), invite_id(invite.code)));
    return keys;
  }

  /// Returns the creator's invite links, oldest first.
  std::vector<invite_row> read_invites_of(const user_id& creator) {
    std::vector<invite_row> invites;
    const auto begin = keys_.invite_index(creator.value());
    for (const auto& key : view_.keys_in(begin, end_of(begin)))
      if (invite_row invite;
          view_.read(keys_.invite(rest_of(key, begin)), invite))
        invites.push_back(std::move(invite));
    std::ranges::stable_sort(invites, {}, &invite_row::created_ms);
    return invites;
  }

  void erase_invite(const invite_row& invite) {
    view_.erase(keys_.invite(invite_id(invite.code)));
    for (auto& key : index_keys(invite))
      view_.erase(std::move(key));
  }

  /// Deletes old inactive invite links. Returns false if the creator is still
  /// at the limit.
  bool make_room(const std::vector<invite_row>& invites, unix_ms now_ms) {
    auto count = invites.size();
    for (const auto& invite : invites) {
      if (count < limits::invites_per_creator_max
          && now_ms - invite.created_ms < in_ms(limits::invite_kept))
        break;
      if (find_state(invite, now_ms) == invite_state::active)
        continue;
      erase_invite(invite);
      --count;
    }
    return count < limits::invites_per_creator_max;
  }

  apply_result on(const revoke_invite& command) {
    invite_row invite;
    if (!view_.read(keys_.invite(command.invite_id), invite))
      return {};
    if (!command.privileged && command.from != invite.creator) {
      const auto at = find_context(invite.conv, command.from);
      if (at.error != errc::none || !at.is_admin())
        return rejected(
          errc::forbidden,
          "only admins and the link's creator may revoke an invite link");
      if (command.now_ms != 0 && at.is_muted(command.now_ms))
        return rejected_by_mute();
    }
    return std::exchange(invite.revoked, true) ? apply_result{} : store(invite);
  }

  apply_result on(const hide_invite_code& command) {
    invite_row invite;
    if (!view_.read(keys_.invite(command.invite_id), invite) || invite.secret)
      return {};
    invite.code = command.invite_id;
    invite.secret = command.secret;
    note_removed_text(invite.created_ms);
    return store(invite);
  }

  // -- registration with an invite link ---------------------------------------

  apply_result on(const reserve_invite& command) {
    const auto& wanted = command.reservation;
    invite_row invite;
    if (auto verdict
        = take_use(command.code, wanted.user, command.now_ms, invite);
        verdict.error != errc::none)
      return verdict;
    auto& all = invite.reservations;
    const auto same
      = std::ranges::find(all, wanted.user, &invite_reservation::user);
    if (same == all.end())
      all.push_back(wanted);
    else if (same->attempt != wanted.attempt)
      // Concurrent registrations of one username share one reserved use of the
      // invite link. Clear the attempt id, so that the registration that fails
      // cannot release the reservation.
      same->attempt = 0;
    if (all.size() > limits::invite_reservations_max)
      all.erase(all.begin());
    return store(invite);
  }

  apply_result on(const settle_invite& command) {
    const auto is_meant = [&command](const invite_reservation& held) {
      return held.user == command.reservation.user
             && (command.was_created
                 || held.attempt == command.reservation.attempt);
    };
    invite_row invite;
    if (!view_.read(keys_.invite(invite_id(command.code)), invite)
        || std::erase_if(invite.reservations, is_meant) == 0)
      return {};
    invite.uses -= command.was_created ? 0 : 1;
    return store(invite);
  }
};

} // namespace

void state_machine::erase_invites_of(const user_id& creator) {
  invite_commands invites{*this};
  for (const auto& invite : invites.read_invites_of(creator))
    invites.erase_invite(invite);
}

apply_result state_machine::use_invite(const add_group_members& command,
                                       unix_ms now_ms) {
  const auto& user = command.from;
  if (command.users != std::vector{user})
    return {.error = errc::bad_request};
  if (view_.member(keys_, command.conv, user) != nullptr)
    return {};
  invite_commands invites{*this};
  invite_row invite;
  if (auto verdict = invites.take_use(command.invite, user, now_ms, invite);
      verdict.error != errc::none)
    return verdict;
  if (invite.conv != command.conv)
    return {.error = errc::conv_not_found};
  std::erase_if(invite.reservations, [&user](const invite_reservation& held) {
    return held.user == user;
  });
  return invites.store(invite);
}

apply_result state_machine::handle(command_view<commands_of_invites> command) {
  return command.pass_to(invite_commands{*this});
}

} // namespace caucus::storage
