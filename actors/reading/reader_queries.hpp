// Answers clients' queries from the tables. These functions block, so only
// readers call them.
#pragma once

#include "actors/messages/disk_messages.hpp"

#include <algorithm>

namespace caucus {

/// The conversation and its members.
[[nodiscard]] conv_snapshot load_conversation(storage::state_store& store,
                                              const read_conversation& query);

/// With `before`: the newest `limit` messages below it. With `after`: the
/// oldest ones above it. With neither: the newest ones. Ends early at
/// limits::page_bytes_max. `more`: there are further ones in that direction.
[[nodiscard]] frame::history_page
load_history(storage::state_store& store, const frame::msg_history& request);
[[nodiscard]] frame::history_page load_pins(storage::state_store& store,
                                            const frame::conv_pins& request);

/// What was read for the entries of a page: an edit needs its target too.
[[nodiscard]] reading reading_of(const std::vector<conv_entry>& entries);

/// Rows that are read for one conversation of `conv.list` or `sync`.
inline constexpr std::size_t summary_rows = 3;

/// The entry at `seq`, as a history gives it. Empty: there is none.
[[nodiscard]] std::optional<conv_entry>
load_entry(storage::state_store& store, const conv_id& conv, message_seq seq);

/// The event for new members, and for back ends. `conv.row` must not be empty.
[[nodiscard]] frame::conv_added_event added_event(const conv_snapshot& conv);

/// A row of `conv.list` for each membership whose conversation exists here and
/// has the user as a member. Ends with the first row that exceeds
/// limits::page_bytes_max, so whoever merges the rows ends there too.
[[nodiscard]] std::vector<frame::conv_summary>
load_summaries(storage::state_store& store, const read_summaries& query);

/// The first users of some shards, by name.
[[nodiscard]] std::vector<user_row> load_user_page(storage::state_store& store,
                                                   const read_user_page& query);

/// The members of the small ones among these conversations. Sorted, without
/// duplicates, at most limits::presence_peers_max. Stops reading at
/// limits::presence_members_max.
[[nodiscard]] std::vector<user_id>
load_members(storage::state_store& store, const std::vector<conv_id>& convs);

/// Whether a client that has entries up to `seen` has them from a deleted
/// conversation with the same id.
[[nodiscard]] inline bool is_former(const conversation_row& conv,
                                    message_seq seen) noexcept {
  return seen != message_seq{} && seen < conv.start;
}

/// The rows of a `sync` page; see `read_sync`. A conversation in `since` gets
/// the entries above its seq there, oldest first. Any other gets its newest
/// limits::sync_unknown_messages_max. `more`: limits::sync_messages_max or
/// limits::sync_bytes_max was reached, and memberships after the last row were
/// not read.
[[nodiscard]] sync_rows load_sync(storage::state_store& store,
                                  const read_sync& query);

} // namespace caucus
