// What a command of a member adds to the log, and what members are told.
#pragma once

#include "actors/messages/client_messages.hpp"

namespace caucus {

struct new_entry {
  caucus::command command; // for the log
  stored_message entry;    // for the members; it has no id, seq or time yet
};

// `request` is the command of `call`.
new_entry make_entry(const conv_call& call, const frame::msg_send& request);
new_entry make_entry(const conv_call& call, const frame::msg_edit& request);
new_entry make_entry(const conv_call& call, const frame::msg_react& request);
new_entry make_entry(const conv_call& call, const frame::msg_pin& request);
new_entry make_entry(const conv_call& call, const frame::conv_people& request);
new_entry make_entry(const conv_call& call, const frame::conv_roles& request);
new_entry make_entry(const conv_call& call, const frame::conv_update& request);
new_entry make_entry(const conv_call& call, const frame::msg_import& request);

template <class Request>
concept adds_entry = requires(const conv_call& call, const Request& request) {
  make_entry(call, request);
};

} // namespace caucus
