// The command that mutes a member.
#pragma once

#include "model/frames/cost.hpp"
#include "model/frames/declaration.hpp"

#include <variant>

namespace caucus::frame {

struct conv_mute {
  static constexpr unsigned wire_id = 77;

  conv_id conv;
  user_id user;
  unix_ms until_ms = 0; // 0 ends the mute

  static constexpr declaration declared{.name = "conv.mute",
                                        .site = runs_at::conversation,
                                        .sender = user_role::member,
                                        .rank = needs::admin,
                                        .does = effect::takes_away,
                                        .is_paged = false,
                                        .overlap = overlaps::never,
                                        .audit = audited::always};
  using answer = struct entry_made;

  void describe(auto& d) {
    d.about("Keeps a member from writing for a time.",
            "Admins may mute members. Owners may mute everybody else.");
    d.method("mute(conv, user, until)");
    d.required("conv", conv);
    d.required("user", user);
    d.required("until", until_ms, api::mute_end);
    d.error(errc::not_member, "The user is not in the group.");
  }

  void named_rights(auto&) const {}

  /// Each new time adds an entry, so a mute cannot be free.
  [[nodiscard]] quota_cost cost() const {
    return {1, entry_bytes(conv) + user.value().size()};
  }
};

using moderation_ops = std::variant<conv_mute>;

} // namespace caucus::frame
