// Invite link commands and their responses.
#pragma once

#include "model/accounts/invite.hpp"
#include "model/frames/cost.hpp"
#include "model/frames/declaration.hpp"
#include "model/limits/invites.hpp"
#include "support/type_list.hpp"

namespace caucus::frame {

struct invite_create {
  static constexpr unsigned wire_id = 43;

  conv_id conv{};              // empty if the invite is not for a group
  std::uint32_t expires_s = 0; // 0: never
  std::uint32_t max_uses = 0;  // 0: no limit
  /// An optional idempotency key. A retry with the same key returns the same
  /// invite link.
  std::string cid{};
  bool for_guests = false;

  static constexpr std::tuple added_fields{
    added_field{&invite_create::for_guests, 5}};

  static constexpr declaration declared{.name = "invite.create",
                                        .where = runs_at::conversation,
                                        .sender = user_role::member,
                                        .rank = needs::admin_unless_open,
                                        .does = effect::stores,
                                        .is_paged = false,
                                        .overlap = overlaps::never,
                                        .audit = audited::grant};
  using response = struct invite_info;

  void describe(auto& d) {
    d.about("Creates an invite link to the server or to a group.");
    d.method("createInvite()");
    d.optional(
      "conv", conv,
      "The group to invite users to. Omit it to invite users to the server.");
    d.optional(
      "expires_s", expires_s, api::number(1, limits::invite_life_max.count()),
      "Seconds until the link expires. By default, the link never expires.");
    d.optional("max_uses", max_uses, api::number(1, limits::invite_uses_max));
    d.optional("cid", cid, api::retry_cid);
    d.optional("guest", for_guests, api::guest_invite);
    d.check(!for_guests || !conv.value().empty(), "`guest` needs `conv`");
    d.error(
      errc::conflict,
      "Another link already has the same id. Retry with a different `cid`.");
  }

  void named_rights(auto& need) const {
    const bool to_server = conv.value().empty();
    need.own(right::invite, to_server, "for a server invite");
    need.in_conversation(right::invite, !to_server, "for a group invite");
    // Users who are denied the `send` permission may not create group invites,
    // because they could use the group title in the invite as a message.
    need.not_denied(right::send, !to_server, "for a group invite");
  }
  static constexpr bool is_compound = true;

  [[nodiscard]] quota_cost cost() const { return {3, 2 * entry_bytes(conv)}; }
};

struct invite_list {
  static constexpr unsigned wire_id = 44;

  conv_id conv{}; // if set, lists only this group's invites
  std::string after{};
  std::uint32_t limit = 0;

  static constexpr declaration declared{.name = "invite.list",
                                        .where = runs_at::all_shards,
                                        .sender = user_role::member,
                                        .rank = needs::nothing,
                                        .does = effect::reads,
                                        .is_paged = true,
                                        .overlap = overlaps::with_reads,
                                        .audit = audited::always};
  using response = struct invite_page;

  void describe(auto& d) {
    d.about(
      "Lists invite links.",
      "Server admins and services see all links, and other users see only "
      "their own. With `conv`, a group admin sees all links to that group.");
    d.method("invites()");
    d.optional("conv", conv);
    d.optional("after", after, api::list_after);
    d.optional("limit", limit, api::limit);
  }

  void named_rights(auto&) const {}

  [[nodiscard]] static quota_cost cost() { return {}; }
};

struct invite_revoke {
  static constexpr unsigned wire_id = 45;

  std::string id{};
  // The invite's chat group and creator, which the server fills in for the
  // audit log.
  conv_id conv{};
  user_id user{};

  static constexpr declaration declared{.name = "invite.revoke",
                                        .where = runs_at::own_user,
                                        .sender = user_role::member,
                                        .rank = needs::nothing,
                                        .does = effect::takes_away,
                                        .is_paged = false,
                                        .overlap = overlaps::never,
                                        .audit = audited::always};
  using response = struct done;

  void describe(auto& d) {
    d.about(
      "Revokes an invite link.",
      "Allowed for the link's creator, the group's admins and server admins.");
    d.method("revokeInvite(id)");
    d.required("id", id, api::text(1, limits::cid_bytes_max));
  }

  void named_rights(auto&) const {}
  static constexpr bool is_compound = true;

  [[nodiscard]] static quota_cost cost() { return {2, 0}; }
};

/// Joins a chat group through an invite link. The connection actor looks up the
/// group and forwards the command to it.
struct invite_accept {
  static constexpr unsigned wire_id = 46;

  std::string code{};

  static constexpr declaration declared{.name = "invite.accept",
                                        .where = runs_at::own_user,
                                        .sender = user_role::member,
                                        .rank = needs::nothing,
                                        .does = effect::stores,
                                        .is_paged = false,
                                        .overlap = overlaps::never,
                                        .audit = audited::grant};
  /// The group is unknown until the invite has been read.
  static constexpr bool is_barrier = true;
  using response = struct invite_accepted;

  void describe(auto& d) {
    d.about("Accepts an invite link and joins its group.",
            "A guest may accept it despite lacking `start`, unless that "
            "permission is denied.");
    d.method("acceptInvite(code)");
    d.required("code", code, api::text(1, limits::cid_bytes_max));
    d.error(errc::forbidden, "The link does not exist or is no longer active.");
    d.error(errc::too_many_members, "The group is full.");
  }

  /// The handler checks `start` further, because guests do not need it.
  void named_rights(auto& need) const { need.not_denied(right::start); }
  static constexpr bool is_compound = true;

  [[nodiscard]] static quota_cost cost() {
    return {4, row_bytes + member_bytes};
  }
};

using invite_ops
  = type_list<invite_create, invite_list, invite_revoke, invite_accept>;

// -- responses ----------------------------------------------------------------

struct invite_info {
  static constexpr unsigned wire_id = 22;

  invite_row invite{}; // `code` may be truncated to the invite id
  invite_state state = invite_state::active;
  // The group's title and size. Cleared if the caller may no longer see them.
  std::string title{};
  std::uint32_t members = 0;
  bool is_member = false; // INTERNAL: the caller is a group member
  /// INTERNAL: the group does not grant the `invite` permission, so the creator
  /// needs it. Set only for `invites_query::checks_group_right`.
  bool needs_own_right = false;

  static constexpr std::tuple added_fields{
    added_field{&invite_info::needs_own_right, 6}};

  /// Called when the creator has lost the permission that the invite requires.
  void mark_revoked() {
    state = invite_state::revoked;
    title.clear();
    members = 0;
  }

  void describe(auto& d) const {
    d.object("Invite", "An invite link.");
    d.required("id", invite_id(invite.code),
               "The link's id. The id cannot be used to accept the invite.");
    d.optional("code",
               api::when(invite.code.size() > invite_id_size, invite.code),
               "The secret code in the link `BASE/#i=CODE`. Returned only to "
               "the link's creator. A server admin may need a recent login.");
    d.optional("conv", api::when(invite.has_group(), invite.conv));
    d.optional("title", title, api::title);
    d.required("creator", invite.creator);
    d.required("created", invite.created_ms, api::time);
    d.optional("expires", invite.expires_ms, api::time);
    d.optional("max_uses", invite.max_uses);
    d.optional("guest", invite.for_guests, api::guest_invite);
    d.required("uses", invite.uses);
    d.required(
      "state", state,
      api::by_type.named(
        "InviteState",
        "The link's state. A link also counts as `revoked` if its group was "
        "deleted, or if its creator may no longer invite users."));
    d.optional(
      "suspended",
      api::when(state == invite_state::revoked && !invite.revoked, true),
      "True if the state is `revoked` without a call of "
      "`invite.revoke`. The link may work again if its creator "
      "regains the permission to invite users.");
  }
};

struct invite_page {
  static constexpr unsigned wire_id = 23;

  std::vector<invite_info> invites{};
  std::string next{};

  void describe(auto& d) const {
    d.object("InvitePage", "The response to `invite.list`.");
    d.required("invites", invites, api::rows);
    d.optional("next", next, api::next);
  }
};

struct invite_accepted {
  static constexpr unsigned wire_id = 24;

  conv_id conv{}; // empty if the invite is not for a group

  void describe(auto& d) const {
    d.object("InviteAccepted", "The response to `invite.accept`.");
    d.optional(
      "conv", conv,
      "The group that the caller joined. Omitted for a server invite.");
  }
};

} // namespace caucus::frame
