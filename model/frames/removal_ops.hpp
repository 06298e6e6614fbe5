// Account deletion commands. Both respond with `user_reply`.
#pragma once

#include "model/frames/cost.hpp"
#include "model/frames/declaration.hpp"
#include "support/type_list.hpp"

namespace caucus::frame {

/// The rate-limit cost of deleting an account, which takes three Raft commands
/// per shard: `start_sweep`, `note_sweep` and `finish_sweep`.
inline constexpr std::size_t removal_units
  = 3 * std::size_t{limits::shard_count};

struct user_remove {
  static constexpr unsigned wire_id = 68;

  user_id user{};
  removal_mode mode = removal_mode::keep;

  static constexpr declaration declared{.name = "user.remove",
                                        .where = runs_at::named_user,
                                        .sender = user_role::admin,
                                        .rank = needs::nothing,
                                        .does = effect::takes_away,
                                        .is_paged = false,
                                        .overlap = overlaps::never,
                                        .audit = audited::always};
  using response = struct user_reply;

  void describe(auto& d) {
    d.about("Permanently deletes a user's account.",
            "Call `user.info` to track the deletion's progress.");
    d.method("removeUser(user)");
    d.required("user", user);
    d.required("messages", mode, api::removal);
    d.error(errc::user_not_found, "The user does not exist.");
  }

  /// The rate-limit cost of deleting the user's data in all shards
  /// (`removal_units`) is charged separately, after the command completes.
  [[nodiscard]] static quota_cost cost() { return {10, 0}; }
};

/// Deletes the sender's own account. This is separate from `user.remove`, so
/// that admins cannot delete themselves by forgetting the `user` field.
struct account_remove {
  static constexpr unsigned wire_id = 69;

  removal_mode mode = removal_mode::keep;

  static constexpr declaration declared{.name = "account.remove",
                                        .where = runs_at::own_user,
                                        .sender = user_role::member,
                                        .rank = needs::nothing,
                                        .does = effect::takes_away,
                                        .is_paged = false,
                                        .overlap = overlaps::never,
                                        .audit = audited::everyone};
  using response = struct user_reply;

  void describe(auto& d) {
    d.about("Permanently deletes the caller's account.",
            "The user must have logged in within the last 2 minutes, unless a "
            "service acts on their behalf with `as`. The server closes all of "
            "the user's connections after responding.");
    d.method("removeAccount()");
    d.required("messages", mode, api::removal);
  }

  void named_rights(auto& need) const { need.own(right::account); }

  [[nodiscard]] static quota_cost cost() { return user_remove::cost(); }
};

using removal_ops = type_list<user_remove, account_remove>;

} // namespace caucus::frame
