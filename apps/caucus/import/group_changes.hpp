// Finds the changes made to a group chat in Caucus, which a repeated import
// must not undo.
#pragma once

#include "apps/caucus/back_end/node_api.hpp"
#include "apps/caucus/import/import_summary.hpp"

#include <map>
#include <set>

namespace caucus::cli {

/// Scans a group's system messages for changes to roles and settings. If part
/// of the history has expired, assumes that anything may have changed.
class group_changes {
public:
  /// Reads the whole history. Throws `node_refusal`.
  group_changes(const node_api& node, const std::string& conv);

  [[nodiscard]] bool may_include_settings() const {
    return has_expired_ || has_settings_;
  }

  [[nodiscard]] bool may_include_role_of(const std::string& user) const {
    return has_expired_ || users_.contains(user);
  }

private:
  bool has_expired_ = false;
  bool has_settings_ = false;
  std::set<std::string> users_; // users whose role changed or who left
};

/// `owner`, `admin` or `member` for each user.
using roles_by_user = std::map<std::string, std::string>;

/// Returns the `wanted` roles that are not yet assigned. In an existing group,
/// a role that was changed in Caucus is kept, and reported in `summary`. Throws
/// `node_refusal`.
[[nodiscard]] roles_by_user find_roles_to_set(const node_api& node,
                                              const std::string& conv,
                                              roles_by_user wanted, bool is_new,
                                              import_summary& summary);

[[nodiscard]] std::vector<std::string> users_with(std::string_view role,
                                                  const roles_by_user& roles);

} // namespace caucus::cli
