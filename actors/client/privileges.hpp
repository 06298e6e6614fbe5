// Which commands only services and admins may send, and which ones are logged.
#pragma once

#include "actors/client/back_end_commands.hpp"
#include "model/frame.hpp"

#include <string>
#include <variant>

namespace caucus {

template <class... Ops>
bool is_any_of(const frame::op& op) noexcept {
  return (std::holds_alternative<Ops>(op) || ...);
}

/// True for each command that has a `run_for_back_end`, and for `msg.import`,
/// which goes straight to its conversation.
[[nodiscard]] inline bool is_for_back_ends(const frame::op& op) {
  return std::visit(
    []<class Request>(const Request&) {
      return (has_back_end_handler<Request>)
             || std::is_same_v<Request, frame::msg_import>;
    },
    op);
}

/// Whether the command is not worth a log line: it only reads, or is transient.
[[nodiscard]] inline bool leaves_no_trace(const frame::op& op) noexcept {
  return is_any_of<frame::hello, frame::token_renew, frame::msg_history,
                   frame::mark_set, frame::typing_set, frame::conv_info,
                   frame::conv_list, frame::conv_members, frame::presence_watch,
                   frame::contact_list, frame::sync, frame::user_info,
                   frame::user_list, frame::event_list>(op);
}

/// The conversation or the user that a command names. Empty: neither.
[[nodiscard]] inline std::string target_of(const frame::op& op) {
  return std::visit(
    [](const auto& command) -> std::string {
      if constexpr (requires { command.conv.value(); })
        return ' ' + command.conv.value();
      else if constexpr (requires { command.user.value(); })
        return ' ' + command.user.value();
      else
        return {};
    },
    op);
}

/// Why a user with this role must not send the command, or errc::none.
[[nodiscard]] inline frame::failure
refusal_by_role(user_role role, const frame::command& command) {
  const bool acts = !command.as.value().empty();
  if (acts && role != user_role::service)
    return {errc::forbidden, "only a service may act for other users"};
  if (acts
      && is_any_of<frame::hello, frame::token_renew, frame::presence_watch>(
        command.op))
    return {errc::bad_request, "`as` does not fit this command"};
  if (role == user_role::member && is_for_back_ends(command.op))
    return {errc::forbidden, "only services and admins may do that"};
  const auto* put = std::get_if<frame::user_put>(&command.op);
  if (put != nullptr && put->role == user_role::service
      && role != user_role::service)
    return {errc::forbidden, "only a service may make another one"};
  return {errc::none, {}};
}

} // namespace caucus
