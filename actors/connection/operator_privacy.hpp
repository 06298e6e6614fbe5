// Keeps an operator's private account data from admins and API keys. An
// operator's profile and messages are like any other user's.
#pragma once

#include "model/frames/frame.hpp"

#include <optional>

namespace caucus {

/// Checks a command that a service sends on behalf of an operator. Returns
/// `errc::none` if it neither reads nor changes private account data.
[[nodiscard]] frame::failure rejection_for_operator(const frame::op& op);

/// Returns a copy of `reply` without operators' email addresses and 2FA status,
/// or nothing if it describes no operator's account.
[[nodiscard]] std::optional<frame::reply>
hide_operator_accounts(const frame::reply& reply);

/// Returns a copy of `reply` without the acting user's drafts and
/// per-conversation preferences, or nothing if it describes no conversation.
[[nodiscard]] std::optional<frame::reply>
hide_preferences(const frame::reply& reply);

} // namespace caucus
