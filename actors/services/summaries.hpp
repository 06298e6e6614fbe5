// Summarises a conversation for one member, including the unread count.
#pragma once

#include "model/frames/frame.hpp"
#include "storage/rocks/state_store.hpp"

namespace caucus {

/// Builds a `conv.list` row, without the last message. Blocks on disk reads.
[[nodiscard]] frame::conv_summary summarize(storage::state_store& store,
                                            conversation_row conv,
                                            const member_row& self,
                                            const membership_row& membership);

} // namespace caucus
