// Helps commands declare which of their uses grant access (`audit_rule`).
#pragma once

#include "model/frames/declaration.hpp"
#include "model/rights/conv_policy.hpp"

namespace caucus {

/// Whether the change can give anyone a permission.
[[nodiscard]] inline bool may_permit(const right_patch& patch) {
  return !patch.allowed.empty() || !patch.cleared.empty();
}

/// Only the strictest value of a setting is known to permit nothing new.
[[nodiscard]] inline bool may_permit(const policy_patch& patch) {
  return may_permit(patch.rights) || patch.history == history_mode::shared
         || patch.read_only.value_or(read_only_mode::all) != read_only_mode::all
         || patch.check.has_value() || patch.slow_mode_s.has_value();
}

} // namespace caucus
