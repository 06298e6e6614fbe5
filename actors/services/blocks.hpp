// Propagates a user block to the shards that enforce it (decision 0114).
#pragma once

#include "actors/services/event_frames.hpp"
#include "actors/services/requests.hpp"

namespace caucus {

/// Builds a request for the presence of `users` as visible to `viewer`. Only
/// the viewer's shard has the list of blocked users needed to filter it. The
/// response is a frame::presence_list.
[[nodiscard]] inline user_call presence_seen_by(user_id viewer,
                                                std::vector<user_id> users) {
  return {std::move(viewer), {}, frame::presence_watch{std::move(users)}};
}

/// Extracts the rows from the response to `presence_seen_by`.
[[nodiscard]] inline std::vector<frame::presence_row>
presence_in(const frame::reply& reply) {
  const auto* list = get_if<frame::presence_list>(&reply);
  return list != nullptr ? list->rows : std::vector<frame::presence_row>{};
}

/// Builds the presence event for one viewer. After a block, it shows the user
/// as offline.
[[nodiscard]] inline fan_out presence_for(const user_id& viewer,
                                          const frame::presence_row& row,
                                          bool is_blocked) {
  fan_out event{
    std::make_shared<const std::vector<user_id>>(1, viewer),
    {presence_frame(is_blocked ? frame::presence_row{row.user} : row)}};
  if (is_blocked)
    event.about.withdrawn = row.user;
  return event;
}

/// Commits the blocking or unblocking of a user to the shards of the direct
/// conversation and the blocked user, then notifies the conversation actor.
/// Safe to repeat, even after a newer change.
inline task<> copy_block(caf::scheduled_actor* self, router_actor router,
                         note_block note) {
  const auto conv = direct_conv_id(note.user, note.blocked);
  AWAIT(commit_command(self, router, shard_of(conv), note));
  AWAIT(commit_command(self, router, shard_of(note.blocked), note));
  AWAIT(ask(self, router, block_changed{conv}));
}

} // namespace caucus
