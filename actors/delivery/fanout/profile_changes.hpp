// Records when a member of each group last changed their profile.
#pragma once

#include "model/ids.hpp"
#include "model/limits/presence.hpp"
#include "model/time.hpp"

#include <algorithm>
#include <cstdint>
#include <vector>

namespace caucus {

/// Lets a client that opens a group keep its cached profiles. Groups share a
/// fixed number of slots by hash, so a change may be reported for an unaffected
/// group. A change is missed only if its event does not reach this node.
class profile_changes {
public:
  /// Any profile may have changed before `now`.
  explicit profile_changes(mono_ms now) : since_(now) {}

  void note(const std::vector<conv_id>& groups, mono_ms now) {
    changed_at_.resize(limits::profile_change_slots, since_);
    for (const auto& group : groups)
      changed_at_[slot_of(group)] = now;
  }

  /// For how long no member of the group has changed their profile.
  [[nodiscard]] std::uint32_t unchanged_ms(const conv_id& group,
                                           mono_ms now) const {
    const auto last
      = changed_at_.empty() ? since_ : changed_at_[slot_of(group)];
    return static_cast<std::uint32_t>(
      std::clamp<mono_ms>(now - last, 0, INT32_MAX));
  }

private:
  static std::size_t slot_of(const conv_id& group) {
    return stable_hash(group.value()) % limits::profile_change_slots;
  }

  mono_ms since_;
  std::vector<mono_ms> changed_at_; // empty until the first change
};

} // namespace caucus
