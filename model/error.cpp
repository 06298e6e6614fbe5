// The wire codes and default messages of errors.
#include "model/error.hpp"

#include <array>

namespace caucus {

namespace {

struct entry {
  std::string_view code;
  bool retry;
  std::string_view text;
};

// An internal code. Clients receive `unavailable` instead.
constexpr std::string_view overloaded = "overloaded";

// Indexed by the numeric value of `errc`.
constexpr std::array<entry, errc_max + 1> entries{{
  {"none", false, "No error."},
  {"bad_request", false, "The request is malformed, or a field is invalid."},
  {"unknown_op", false, "Unknown command."},
  {"hello_required", false, "Send `hello` to authenticate first."},
  {"already_hello", false, "This connection has already sent `hello`."},
  {"bad_token", false, "The token or API key is not valid, or was revoked."},
  {"token_expired", false, "The token or API key has expired."},
  {"bad_credentials", false, "Incorrect username or password."},
  {"user_exists", false, "That username is taken."},
  {"user_not_found", false, "The user does not exist."},
  {"conv_not_found", false,
   "The conversation does not exist, or you are not a member."},
  {"not_member", false, "A specified user is not a member of this group."},
  {"conflict", false, "The request conflicts with the current state."},
  {"too_large", false, "The request exceeds a size limit."},
  {"rate_limited", true, "Too many requests. Try again in a moment."},
  {"too_many_in_flight", true, "Too many commands are in flight."},
  {"timeout", true,
   "The request timed out. It may or may not have been applied."},
  {"unavailable", true,
   "The server is temporarily unavailable. The request was not applied."},
  {"not_leader", true,
   "This node is not the shard's leader. The request was not applied."},
  {"internal", true,
   "Internal server error. The request may or may not have been applied."},
  {"shutting_down", true, "The server is shutting down. Please reconnect."},
  {"too_many_members", false, "The group would exceed the member limit."},
  {"forbidden", false, "You don't have permission to do that."},
  {"node_taken", false, "That node id is already in use."},
  {"node_not_found", false, "There is no such node in the cluster."},
  {"node_removed", false, "This node was removed from its cluster."},
  {"message_not_found", false, "The message does not exist, or was deleted."},
  {"quota_exceeded", false, "You have reached your daily write quota."},
  {overloaded, true, "The server is overloaded. The request was not applied."},
  {"cursor_expired", false,
   "The cursor is older than the oldest retained event. Restart without "
   "`after`, and reload the conversations that you need."},
  {"upgrade_pending", false,
   "This feature is unavailable until the cluster upgrade is finished."},
  {"incompatible", false,
   "This node's binary is incompatible with the cluster."},
  {"password_reset", false, "Your password was reset."},
  {"removal_pending", false, "Your account is being deleted."},
  {"account_removed", false, "Your account was deleted."},
  {"refused", false, "This message is not allowed here."},
  {"gap", false,
   "The offset is beyond the end of the streamed text. Resume from `length`."},
  {"closed", false,
   "The streamed message is closed, so no more text can be appended."},
  {"otp_required", false,
   "Enter a one-time code from your authenticator app, or a recovery code."},
  {"bad_otp", false,
   "The one-time code is incorrect or has already been used."},
  {"second_factor_required", false,
   "This server requires two-factor authentication (2FA). Set it up to log "
   "in."},
  {"login_too_old", false, "This action needs a recent login. Log in again."},
  {"muted", false, "An admin has timed you out in this group."},
  {"bad_new_otp", false,
   "`new_otp` is not a valid code for `secret`. Check your device's clock."},
  {"slow_mode", false, "Slow mode is on. Wait before you send again."},
}};

const entry& entry_of(errc code) noexcept {
  auto number = static_cast<std::size_t>(code);
  if (number >= entries.size())
    number = static_cast<std::size_t>(errc::internal);
  return entries[number];
}

} // namespace

std::string to_string(errc code) {
  return std::string{entry_of(code).code};
}

bool from_string(std::string_view text, errc& code) noexcept {
  for (std::size_t number = 0; number < entries.size(); ++number) {
    if (entries[number].code == text) {
      code = static_cast<errc>(number);
      return true;
    }
  }
  return false;
}

bool retryable(errc code) noexcept {
  return entry_of(code).retry;
}

std::string_view describe(errc code) noexcept {
  return entry_of(code).text;
}

} // namespace caucus
