// Moderation commands: timing out a member, and listing and lifting bans.
#pragma once

#include "model/frames/cost.hpp"
#include "model/frames/declaration.hpp"
#include "support/type_list.hpp"

#include <string>
#include <vector>

namespace caucus::frame {

struct conv_mute {
  static constexpr unsigned wire_id = 77;

  conv_id conv;
  user_id user;
  unix_ms until_ms = 0; // 0 lifts the timeout

  static constexpr declaration declared{.name = "conv.mute",
                                        .where = runs_at::conversation,
                                        .sender = user_role::member,
                                        .rank = needs::admin,
                                        .does = effect::takes_away,
                                        .is_paged = false,
                                        .overlap = overlaps::never,
                                        .audit = audited::grant};
  using response = struct entry_made;

  void describe(auto& d) {
    d.about("Times out (mutes) a member, who then cannot write in the "
            "conversation until the given time.",
            "Admins may time out regular members. Owners may time out any "
            "other member.");
    d.method("mute(conv, user, until)");
    d.required("conv", conv);
    d.required("user", user);
    d.required("until", until_ms, api::mute_end);
    d.error(errc::not_member, "The user is not in this direct conversation. In "
                              "a group, non-members can also be timed out.");
  }

  void named_rights(auto&) const {}

  /// Every change to a member's timeout is stored in the conversation's log, so
  /// it counts against the daily write quota.
  [[nodiscard]] quota_cost cost() const {
    return {1, entry_bytes(conv) + user.value().size()};
  }

  [[nodiscard]] audited audit_rule() const {
    return until_ms == 0 ? audited::grant : audited::always;
  }
};

struct conv_bans {
  static constexpr unsigned wire_id = 186;
  static constexpr version_number added_in = 3;

  conv_id conv{};
  std::string after{};
  std::uint32_t limit = 0;

  static constexpr declaration declared{.name = "conv.bans",
                                        .where = runs_at::conversation,
                                        .sender = user_role::member,
                                        .rank = needs::admin,
                                        .does = effect::reads,
                                        .is_paged = true,
                                        .overlap = overlaps::with_reads,
                                        .audit = audited::unless_service};
  using response = struct ban_page;

  void describe(auto& d) {
    d.about("Lists the users who are banned from a group.",
            "A user is banned if they were removed from the group, or if they "
            "are timed out and no longer a member.");
    d.method("bans(conv)");
    d.required("conv", conv);
    d.optional("after", after, api::list_after);
    d.optional("limit", limit, api::limit);
  }

  void named_rights(auto&) const {}

  [[nodiscard]] static quota_cost cost() { return {2, 0}; }
};

struct conv_unban {
  static constexpr unsigned wire_id = 212;
  static constexpr version_number added_in = 4;

  conv_id conv{};
  user_id user{};

  static constexpr declaration declared{.name = "conv.unban",
                                        .where = runs_at::conversation,
                                        .sender = user_role::member,
                                        .rank = needs::admin,
                                        .does = effect::signals,
                                        .is_paged = false,
                                        .overlap = overlaps::never,
                                        .audit = audited::grant};
  using response = struct done;

  void describe(auto& d) {
    d.about("Lifts a user's ban from a group, without adding the user.",
            "Also ends the banned user's timeout. Has no effect on a member.");
    d.method("unban(conv, user)");
    d.required("conv", conv);
    d.required("user", user);
  }

  void named_rights(auto&) const {}

  /// Stores at most one log entry per earlier `conv.mute`.
  [[nodiscard]] static quota_cost cost() { return {2, 0}; }
};

using moderation_ops = type_list<conv_mute, conv_bans, conv_unban>;

struct ban_info {
  user_id user{};
  bool was_removed = false;
  unix_ms muted_until_ms = 0;

  void describe(auto& d) const {
    d.object("Ban", "A banned user, who cannot rejoin the group until an admin "
                    "adds them or lifts the ban.");
    d.required("user", user);
    d.optional("removed", was_removed,
               "True if an admin removed the user from the group. The user "
               "then stays banned even after any timeout ends.");
    d.optional("muted_until", muted_until_ms, api::time);
  }
};

struct ban_page {
  static constexpr unsigned wire_id = 186;
  static constexpr version_number added_in = 3;

  std::vector<ban_info> bans{};
  std::string next{};

  void describe(auto& d) const {
    d.object("BanPage", "The response to `conv.bans`.");
    d.required("bans", bans, api::rows);
    d.optional("next", next, api::next);
  }
};

} // namespace caucus::frame
