// Encodes events for clients, and defines how they are coalesced for slow
// clients.
#pragma once

#include "actors/messages/client_messages.hpp"
#include "net/connection/frame_sink.hpp"
#include "net/protocol/frame_codec.hpp"

#include <memory>
#include <string>

namespace caucus {

/// Membership events are delivered even to a slow client, which otherwise
/// receives only the conversation's latest seq.
[[nodiscard]] inline bool is_membership_event(const frame::event& event) {
  return holds_alternative<frame::conv_added_event>(event)
         || holds_alternative<frame::conv_removed_event>(event);
}

/// Encodes the event at `seq` in a conversation. A slow client receives only
/// the conversation's latest seq instead.
[[nodiscard]] inline net::outgoing
ordered_frame(const frame::event& event, const conv_id& conv, message_seq seq) {
  return {std::make_shared<const std::string>(net::encode_event(event)),
          net::traffic::message, conv, seq,
          is_membership_event(event) ? net::membership_topic : 0};
}

/// Encodes a presence event. A slow client receives only the latest presence
/// event for each user.
[[nodiscard]] inline net::outgoing
presence_frame(const frame::presence_row& row) {
  return {std::make_shared<const std::string>(
            net::encode_event(frame::presence_event{row})),
          net::traffic::ephemeral,
          {},
          {},
          net::topic_of("presence", {}, row.user.value())};
}

/// Encodes the event that a user was blocked or unblocked. A slow client
/// receives only the latest such event for each user.
[[nodiscard]] inline net::outgoing
block_frame(const frame::block_event& event) {
  return {std::make_shared<const std::string>(net::encode_event(event)),
          net::traffic::ephemeral,
          {},
          {},
          net::topic_of("block", {}, event.user.value())};
}

[[nodiscard]] inline auto profile_topic(const user_id& user) {
  return net::topic_of("profile", {}, user.value());
}

/// Encodes a profile update. A slow client receives only the latest profile of
/// each user.
[[nodiscard]] inline net::outgoing
profile_frame(const frame::profile& profile) {
  return {std::make_shared<const std::string>(
            net::encode_event(frame::profile_event{profile})),
          net::traffic::ephemeral,
          {},
          {},
          profile_topic(profile.user)};
}

/// Addresses an event to all members of a conversation. `members` may be empty
/// for a large group that has its own pub/sub channel.
[[nodiscard]] inline fan_out
frame_for_members(const conversation_row& conv,
                  const std::vector<member_row>& members,
                  net::outgoing content) {
  auto users = std::make_shared<std::vector<user_id>>();
  for (const auto& member : members)
    users->push_back(member.user);
  fan_out frame{.users = std::move(users), .content = {std::move(content)}};
  if (uses_channel(conv))
    frame.group = group_audience{conv.last_removal};
  return frame;
}

/// An empty event without recipients, which only wakes long-polling event feed
/// consumers. The dummy conversation id lets a congested cluster link drop it.
[[nodiscard]] inline fan_out feed_wake_up() {
  return {std::make_shared<const std::vector<user_id>>(),
          {{std::make_shared<const std::string>(), net::traffic::message,
            conv_id{"feed"}, message_seq{}}}};
}

} // namespace caucus
