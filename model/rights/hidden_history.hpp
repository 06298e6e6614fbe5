// Redacts what a conversation entry reveals about earlier messages that are
// hidden from a member. Reads and live events both use these rules.
#pragma once

#include "model/conversations/entry.hpp"

#include <array>

namespace caucus {

/// The seqs that `entry` reveals something about, in ascending order and with
/// repetitions. The last is its own. Members who can read the first need no
/// redaction.
[[nodiscard]] std::array<message_seq, 3> revealed_seqs(const conv_entry& entry);

/// Whether `redact_hidden` keeps something that only `viewer` may see.
[[nodiscard]] bool has_private_view(const conv_entry& entry,
                                    const user_id& viewer);

/// Removes all that `entry` reveals about the messages before `first_seq`,
/// except that it notifies `viewer`.
void redact_hidden(conv_entry& entry, message_seq first_seq,
                   const user_id& viewer = {});

} // namespace caucus
