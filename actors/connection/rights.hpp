// Authorisation and audit rules, derived from each command's declaration.
// docs/reference/permissions.md lists the resulting permissions.
#pragma once

#include "actors/runtime/audit_log.hpp"
#include "model/frames/frame.hpp"
#include "model/rights/user_rights.hpp"
#include "model/version.hpp"

#include <string>

namespace caucus {

/// The effective user of a command: the authenticated user, or the user on
/// whose behalf a service account acts.
struct acting_user {
  user_id user;
  user_role role = user_role::member; // the role that the command runs with
  bool hidden = false;                // hides typing indicators and receipts
  /// Set if the command is only for admins and service accounts, and so runs
  /// with elevated permissions immediately. An admin's other commands first run
  /// with member permissions.
  bool needs_role = false;
  std::optional<user_rights> rights{};
  /// Set for a server admin without a recent login: see `limit_old_login`.
  bool has_old_login = false;
  /// Set if a service acts on behalf of an operator: see operator_privacy.hpp.
  bool is_borrowed_operator = false;

  [[nodiscard]] bool may_find() const {
    return own_rights(rights).has(right::find);
  }
};

/// Returns the user on whose behalf a service account sends the command (`as`
/// or `from`). Empty if the caller acts for itself.
[[nodiscard]] const user_id& named_user(const frame::command& command) noexcept;

/// Checks that a client with this role may act on behalf of another user (the
/// command's `as` field). Like the checks below, returns `errc::none` if the
/// command is allowed.
[[nodiscard]] frame::failure rejection_of_as(user_role role,
                                             const frame::command& command);

/// Checks the caller's server-wide role. The conversation checks the caller's
/// role within that conversation.
[[nodiscard]] frame::failure rejection_by_role(user_role role,
                                               const frame::op& op);

/// Checks the user's individual permissions, such as searching for users
/// (`find`).
[[nodiscard]] frame::failure rejection_by_rights(const acting_user& by,
                                                 const frame::op& op);

/// Checks that the cluster version supports the command and all its fields.
[[nodiscard]] frame::failure
rejection_by_version(version_number cluster_version, const frame::op& op);

/// Applies to an admin without a recent login, whose token may be stolen. Such
/// an admin writes with the role `member` and with `member_rights`, so no
/// handler can use the admin role by mistake. Reads keep the role, and ordinary
/// chatting keeps the permissions.
void limit_old_login(acting_user& by, const frame::op& op,
                     const std::optional<user_rights>& member_rights);

/// What happens to an internal request that fails for lack of permission.
enum class escalation : std::uint8_t {
  none,       // the client receives the error
  allowed,    // the request runs again with admin permissions
  needs_login // the client receives errc::login_too_old
};

/// The escalation for each error that admin permissions can overcome.
struct escalation_rule {
  escalation forbidden = escalation::none;
  escalation muted = escalation::none;
  escalation not_member = escalation::none; // errc::conv_not_found

  [[nodiscard]] escalation after(errc why) const;
};

/// Every second attempt with admin permissions needs this function's consent.
/// In addition, `conv` must not be a group direct message, which its id does
/// not reveal: see `is_group_dm`.
[[nodiscard]] escalation_rule
escalation_of(const acting_user& by, const conv_id& conv, const frame::op& op);

/// Whether a response to `conv.info` describes a group direct message. As in a
/// direct conversation, the admin role grants nothing there.
[[nodiscard]] bool is_group_dm(const frame::reply& info);

inline constexpr const char* direct_for_services_text
  = "only services may do that to a direct conversation or a group direct "
    "message";

/// The API key that set the account's password, or an empty id. Its holder may
/// be behind any login, even after a password change.
[[nodiscard]] user_id find_password_key(const user_row& row);

/// The command's declared audit rule, refined by its fields.
[[nodiscard]] audited audit_rule_of(const frame::op& op);

[[nodiscard]] constexpr bool is_audited_for_everyone(audited rule) noexcept {
  return rule == audited::everyone || rule == audited::grant;
}

/// How much depends on the record, if the command has one.
[[nodiscard]] audit_kind audit_kind_of(user_role role, const frame::op& op);

enum class audit_step : std::uint8_t { none, count, log };

/// Returns whether a command is written to the audit log, only counted, or
/// neither. An admin's ordinary commands are logged only if they turn out to
/// need admin permissions (`client_calls::escalate`).
[[nodiscard]] audit_step audit_of(user_role role,
                                  const frame::command& command);

/// Formats an audit log entry, such as `op=conv.remove as=ann conv=g:1
/// members=bob`. Never includes message text, tokens or password hashes. `as`
/// may be empty.
[[nodiscard]] std::string audit_text(const frame::op& op, const user_id& as);

} // namespace caucus
