// Executes client queries against the local tables. These functions block, so
// only reader actors call them.
#pragma once

#include "actors/messages/disk_messages.hpp"

#include <algorithm>

namespace caucus {

/// Reads the conversation row and the requested member rows.
[[nodiscard]] conv_snapshot load_conversation(storage::state_store& store,
                                              const read_conversation& query);

/// The number of rows read per conversation in `conv.list` or `sync`.
inline constexpr std::size_t summary_rows = 3;

/// Builds the `conv.added` event for new members and the event feed. `conv.row`
/// must be set.
[[nodiscard]] frame::conv_added_event added_event(const conv_snapshot& conv);

/// Returns a `conv.list` row for each conversation that exists on this node and
/// has the user as a member. Stops at limits::page_bytes_max, but includes the
/// row that crosses the limit, so that `merge_summaries` sees that the page is
/// full.
[[nodiscard]] std::vector<frame::conv_summary>
load_summaries(storage::state_store& store, const read_summaries& query);

/// Returns the members of the queried conversations (see `read_members`). Stops
/// reading at limits::shared_members_max.
[[nodiscard]] std::vector<user_id> load_members(storage::state_store& store,
                                                const read_members& query);

/// Whether the client's last seen seq belongs to an earlier, deleted
/// conversation with the same id.
[[nodiscard]] inline bool is_former(const conversation_row& conv,
                                    message_seq seen) noexcept {
  return seen != message_seq{} && seen < conv.start;
}

/// Reads the rows of a `sync` page; see `read_sync`. A conversation listed in
/// the request's `since` catches up from the given seq. Other conversations get
/// at most limits::sync_unknown_messages_max messages: those after the cursor,
/// or else the newest. Sets `more` if the page filled up before all memberships
/// were read.
[[nodiscard]] sync_rows load_sync(storage::state_store& store,
                                  const read_sync& query);

[[nodiscard]] change_summaries load_changes(storage::state_store& store,
                                            const read_changes& query);

} // namespace caucus
