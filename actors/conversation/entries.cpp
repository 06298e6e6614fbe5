// What each command of a member adds to the log, and what members are told.
// Permissions are checked when the entry is applied (storage/): only then are
// the rows exactly as the earlier entries left them.
#include "actors/conversation/entries.hpp"

namespace caucus {

new_entry make_entry(const conv_call& call, const frame::msg_send& request) {
  return {append_message{.conv = call.conv,
                         .from = call.user,
                         .cid = request.cid,
                         .body = request.body,
                         .mentions = request.mentions,
                         .privileged = call.privileged,
                         .follows = call.follows},
          {.from = call.user,
           .cid = request.cid,
           .body = request.body,
           .mentions = request.mentions}};
}

new_entry make_entry(const conv_call& call, const frame::msg_edit& request) {
  return {edit_message{.conv = call.conv,
                       .from = call.user,
                       .target = request.seq,
                       .body = request.body,
                       .cid = request.cid,
                       .privileged = call.privileged},
          {.from = call.user,
           .body = request.body,
           .kind = request.body.empty() ? message_kind::deleted
                                        : message_kind::edited,
           .target = request.seq}};
}

new_entry make_entry(const conv_call& call, const frame::msg_react& request) {
  return {react_message{.conv = call.conv,
                        .from = call.user,
                        .target = request.seq,
                        .text = request.text,
                        .on = request.on,
                        .cid = request.cid,
                        .privileged = call.privileged},
          {.from = call.user,
           .kind = message_kind::reaction,
           .target = request.seq,
           .text = request.text,
           .on = request.on}};
}

new_entry make_entry(const conv_call& call, const frame::msg_pin& request) {
  return {pin_message{.conv = call.conv,
                      .from = call.user,
                      .target = request.seq,
                      .on = request.on,
                      .privileged = call.privileged},
          {.from = call.user,
           .kind = message_kind::pinned,
           .target = request.seq,
           .on = request.on}};
}

new_entry make_entry(const conv_call& call, const frame::conv_people& request) {
  auto users = request.members.empty() ? std::vector{call.user}
                                       // joins or leaves
                                       : sorted_unique(request.members);
  return {change_people{.conv = call.conv,
                        .from = call.user,
                        .users = std::move(users),
                        .add = request.add,
                        .privileged = call.privileged},
          {.from = call.user,
           .kind = request.add ? message_kind::members_added
                               : message_kind::members_removed}};
}

new_entry make_entry(const conv_call& call, const frame::conv_roles& request) {
  const auto users = sorted_unique(request.members);
  return {set_roles{.conv = call.conv,
                    .from = call.user,
                    .users = users,
                    .role = request.role,
                    .privileged = call.privileged},
          {.from = call.user,
           .kind = message_kind::roles,
           .users = users,
           .role = request.role}};
}

new_entry make_entry(const conv_call& call, const frame::conv_update& request) {
  return {update_conversation{.conv = call.conv,
                              .from = call.user,
                              .title = request.title,
                              .open = request.open,
                              .privileged = call.privileged,
                              .data = request.data},
          {.from = call.user, .kind = message_kind::updated}};
}

new_entry make_entry(const conv_call& call, const frame::msg_import& request) {
  return {import_messages{call.conv, request.messages, call.privileged},
          {.from = call.user}};
}

} // namespace caucus
