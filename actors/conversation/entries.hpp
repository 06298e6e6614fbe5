// What a command of a member adds to the log, and what members are told.
#pragma once

#include "model/command.hpp"
#include "model/frame.hpp"

namespace caucus {

struct new_entry {
  caucus::command command; // for the log
  stored_message entry;    // for the members; it has no id, seq or time yet
};

/// `entry.from` is empty if this kind of command adds nothing to the log.
[[nodiscard]] new_entry make_entry(const conv_id& conv, const user_id& user,
                                   bool privileged, const frame::op& op);

} // namespace caucus
