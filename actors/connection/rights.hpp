// Decides from a command's declaration whether a role may send it, and what the
// audit log says about it. docs/reference/permissions.md has the result as a
// table.
#pragma once

#include "model/frames/frame.hpp"
#include "model/rights/user_rights.hpp"
#include "model/version.hpp"

#include <string>

namespace caucus {

/// The user that a command runs as: the session's, or one that a service names.
struct person {
  user_id user;
  user_role role = user_role::member; // whose rights the command has
  bool hidden = false;                // others do not see typing and marks
  /// The command is only for admins and services, so it runs with their rights
  /// at once. Other commands of an admin run with those of a member first.
  bool needs_role = false;
  std::optional<user_rights> rights{};

  [[nodiscard]] bool may_find() const {
    return own_rights(rights).has(right::find);
  }
};

/// The user in whose name a service sends the command, by `as` or by `from`.
/// Empty: the sender's own.
[[nodiscard]] const user_id& named_user(const frame::command& command) noexcept;

/// Why a session with this role must not use the command's `as`, or errc::none.
[[nodiscard]] frame::failure refusal_of_as(user_role role,
                                           const frame::command& command);

/// Why the command must not run with the rights of this role, or errc::none.
/// What the user must be in the conversation is checked there.
[[nodiscard]] frame::failure refusal_by_role(user_role role,
                                             const frame::op& op);

/// Why the user's own named rights forbid the command, or errc::none.
[[nodiscard]] frame::failure refusal_by_rights(const person& by,
                                               const frame::op& op);

/// Why the command must wait for a higher cluster version, or errc::none.
[[nodiscard]] frame::failure refusal_by_version(version_number cluster_version,
                                                const frame::op& op);

/// Whether an admin's stolen token could use the command to gain lasting access
/// or to lock others out. `invite.create` depends on settings, and checks
/// itself.
[[nodiscard]] bool needs_recent_login(const frame::op& op);

enum class audit_step : std::uint8_t { none, count, log };

/// What a command of a session with this role leaves behind before it runs. An
/// admin's ordinary commands leave nothing, unless they need the role after all
/// (`client_calls::escalate`).
[[nodiscard]] audit_step audit_of(user_role role,
                                  const frame::command& command);

/// `op=conv.remove as=ann conv=g:1 members=bob`: what was done, and to whom.
/// Never has a text, a token or a password hash. `as` may be empty.
[[nodiscard]] std::string audit_text(const frame::op& op, const user_id& as);

} // namespace caucus
