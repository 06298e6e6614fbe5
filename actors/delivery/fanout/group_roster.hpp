// Tracks which users of one I/O thread are members of a large group.
#pragma once

#include "model/conversations/large_groups.hpp"

#include <algorithm>
#include <optional>
#include <set>
#include <unordered_map>
#include <vector>

namespace caucus {

/// Any user can be added as a candidate, but counts as a member only after a
/// check against the group's stored member rows. An event for the group must
/// wait until all users who were unverified (`unverified_`) on its arrival have
/// been checked.
class group_roster {
public:
  /// Returns true if the user was not in the roster yet.
  bool add_candidate(const user_id& user) {
    unverified_.insert(user);
    return users_.try_emplace(user).second;
  }

  void remove(const user_id& user) {
    unverified_.erase(user);
    users_.erase(user);
  }

  void mark_unverified(const std::vector<user_id>& users) {
    for (const auto& user : users)
      if (users_.contains(user))
        unverified_.insert(user);
  }

  /// Call this for each of the group's events. If the event shows that an
  /// earlier member removal was missed, every user's membership must be
  /// verified again.
  void note_frame(const group_audience& group,
                  const std::vector<user_id>& named) {
    if (group.last_removal <= last_removal_)
      return;
    if (group.earlier_removal == last_removal_)
      mark_unverified(named);
    else
      for (const auto& entry : users_)
        unverified_.insert(entry.first);
    last_removal_ = group.last_removal;
  }

  /// Returns the users whose membership must be looked up, sorted. If the
  /// lookup fails, pass them to `mark_unverified`.
  [[nodiscard]] std::vector<user_id> begin_check() {
    std::vector<user_id> users{unverified_.begin(), unverified_.end()};
    unverified_.clear();
    return users;
  }

  /// Records the result of a membership lookup; `members` must be sorted.
  /// Returns the non-members to remove, except users who may have joined during
  /// the lookup.
  [[nodiscard]] std::vector<user_id>
  finish_check(const std::vector<user_id>& asked,
               const std::vector<member_row>& members) {
    std::vector<user_id> non_members;
    for (const auto& user : asked) {
      const auto known = users_.find(user);
      if (known == users_.end())
        continue;
      const auto row
        = std::ranges::lower_bound(members, user, {}, &member_row::user);
      known->second.reset();
      if (row != members.end() && row->user == user)
        known->second = row->first_seq;
      else if (!unverified_.contains(user))
        non_members.push_back(user);
    }
    return non_members;
  }

  void each_member(const group_audience& group, auto visit) const {
    for (const auto& [user, first_seq] : users_)
      if (first_seq && group.includes(*first_seq))
        visit(user);
  }

  [[nodiscard]] bool has_unverified() const noexcept {
    return !unverified_.empty();
  }
  [[nodiscard]] bool empty() const noexcept { return users_.empty(); }
  [[nodiscard]] message_seq last_removal() const noexcept {
    return last_removal_;
  }

private:
  /// Maps each user to the first seq that they may read, or to nothing if their
  /// membership is not confirmed yet.
  std::unordered_map<user_id, std::optional<message_seq>> users_;
  std::set<user_id> unverified_;
  message_seq last_removal_;
};

} // namespace caucus
