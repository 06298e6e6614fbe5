// What each command of a member adds to the log, and what members are told.
// Permissions are checked when the entry is applied (storage/): only then are
// the rows exactly as the earlier entries left them.
#include "actors/conversation/entries.hpp"

namespace caucus {

namespace {

/// Visits a frame::op.
struct entry_maker {
  const conv_id& conv;
  const user_id& user;
  bool privileged;

  new_entry operator()(const frame::msg_send& request) const {
    return {append_message{.conv = conv,
                           .from = user,
                           .cid = request.cid,
                           .body = request.body,
                           .mentions = request.mentions,
                           .privileged = privileged},
            {.from = user,
             .cid = request.cid,
             .body = request.body,
             .mentions = request.mentions}};
  }
  new_entry operator()(const frame::msg_edit& request) const {
    return {edit_message{.conv = conv,
                         .from = user,
                         .target = request.seq,
                         .body = request.body,
                         .cid = request.cid,
                         .privileged = privileged},
            {.from = user,
             .body = request.body,
             .kind = request.body.empty() ? message_kind::deleted
                                          : message_kind::edited,
             .target = request.seq}};
  }
  new_entry operator()(const frame::msg_react& request) const {
    return {react_message{.conv = conv,
                          .from = user,
                          .target = request.seq,
                          .text = request.text,
                          .on = request.on,
                          .cid = request.cid,
                          .privileged = privileged},
            {.from = user,
             .kind = message_kind::reaction,
             .target = request.seq,
             .text = request.text,
             .on = request.on}};
  }
  new_entry operator()(const frame::msg_pin& request) const {
    return {pin_message{.conv = conv,
                        .from = user,
                        .target = request.seq,
                        .on = request.on,
                        .privileged = privileged},
            {.from = user,
             .kind = message_kind::pinned,
             .target = request.seq,
             .on = request.on}};
  }
  new_entry operator()(const frame::conv_people& request) const {
    auto users = request.members.empty() ? std::vector{user} // joins or leaves
                                         : sorted_unique(request.members);
    return {change_people{.conv = conv,
                          .from = user,
                          .users = std::move(users),
                          .add = request.add,
                          .privileged = privileged},
            {.from = user,
             .kind = request.add ? message_kind::members_added
                                 : message_kind::members_removed}};
  }
  new_entry operator()(const frame::conv_roles& request) const {
    const auto users = sorted_unique(request.members);
    return {set_roles{.conv = conv,
                      .from = user,
                      .users = users,
                      .role = request.role,
                      .privileged = privileged},
            {.from = user,
             .kind = message_kind::roles,
             .users = users,
             .role = request.role}};
  }
  new_entry operator()(const frame::conv_update& request) const {
    return {update_conversation{.conv = conv,
                                .from = user,
                                .title = request.title,
                                .open = request.open,
                                .privileged = privileged,
                                .data = request.data},
            {.from = user, .kind = message_kind::updated}};
  }
  new_entry operator()(const frame::msg_import& request) const {
    return {import_messages{conv, request.messages, privileged},
            {.from = user}};
  }
  template <class Other>
  new_entry operator()(const Other&) const {
    return {}; // adds nothing
  }
};

} // namespace

new_entry make_entry(const conv_id& conv, const user_id& user, bool privileged,
                     const frame::op& op) {
  return std::visit(entry_maker{conv, user, privileged}, op);
}

} // namespace caucus
