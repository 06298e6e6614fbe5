// Turns the commands of members that add an entry into commands of the log.
#pragma once

#include "actors/messages/client_messages.hpp"

namespace caucus {

// `request` is the command of `call`. The result has no id and no time yet.
command make_command(const conv_call& call, const frame::msg_send& request);
command make_command(const conv_call& call, const frame::msg_edit& request);
command make_command(const conv_call& call, const frame::msg_close& request);
command make_command(const conv_call& call, const frame::msg_delete& request);
command make_command(const conv_call& call, const frame::msg_react& request);
command make_command(const conv_call& call, const frame::msg_pin& request);
command make_command(const conv_call& call, const frame::msg_act& request);
command make_command(const conv_call& call, const frame::conv_add& request);
command make_command(const conv_call& call, const frame::conv_remove& request);
command make_command(const conv_call& call, const frame::conv_join& request);
command make_command(const conv_call& call,
                     const frame::invite_accept& request);
command make_command(const conv_call& call, const frame::conv_leave& request);
command make_command(const conv_call& call, const frame::conv_roles& request);
command make_command(const conv_call& call, const frame::conv_mute& request);
command make_command(const conv_call& call, const frame::conv_update& request);
command make_command(const conv_call& call, const frame::msg_import& request);

/// Gives such a command its id and its time.
void stamp_command(command& change, message_id id, unix_ms now);

template <class Request>
concept adds_entry = requires(const conv_call& call, const Request& request) {
  make_command(call, request);
};

/// The people who have written these messages, or reacted to them.
[[nodiscard]] std::vector<user_id> authors_of(const import_messages& command);

/// Passes the sender's rights on to a command whose apply needs them.
/// `held` are those in the conversation.
void note_rights(command& made, const conv_call& call, right_set held,
                 version_number version);

} // namespace caucus
