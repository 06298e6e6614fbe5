// Answers clients' queries from the tables. These functions block, so only
// readers call them.
#pragma once

#include "actors/messages/disk_messages.hpp"

#include <algorithm>

namespace caucus {

/// The conversation and its members.
[[nodiscard]] conv_snapshot load_conversation(storage::state_store& store,
                                              const read_conversation& query);

/// Rows that are read for one conversation of `conv.list` or `sync`.
inline constexpr std::size_t summary_rows = 3;

/// The event for new members, and for back ends. `conv.row` must not be empty.
[[nodiscard]] frame::conv_added_event added_event(const conv_snapshot& conv);

/// A row of `conv.list` for each membership whose conversation exists here and
/// has the user as a member. Ends with the first row that exceeds
/// limits::page_bytes_max, so whoever merges the rows ends there too.
[[nodiscard]] std::vector<frame::conv_summary>
load_summaries(storage::state_store& store, const read_summaries& query);

/// See `read_members`. Stops reading at limits::shared_members_max.
[[nodiscard]] std::vector<user_id> load_members(storage::state_store& store,
                                                const read_members& query);

/// Whether a client that has entries up to `seen` has them from a deleted
/// conversation with the same id.
[[nodiscard]] inline bool is_former(const conversation_row& conv,
                                    message_seq seen) noexcept {
  return seen != message_seq{} && seen < conv.start;
}

/// The rows of a `sync` page; see `read_sync`. A conversation in `since`
/// catches up from its seq there. Any other gets at most
/// limits::sync_unknown_messages_max: those after the cursor, or else the
/// newest. `more`: the `page_budget` is used up, and memberships after the last
/// row were not read.
[[nodiscard]] sync_rows load_sync(storage::state_store& store,
                                  const read_sync& query);

} // namespace caucus
