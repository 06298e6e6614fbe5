// Names what a node can subscribe to.
#pragma once

#include "model/ids.hpp"
#include "model/limits.hpp"

#include <string>
#include <string_view>

namespace caucus::cluster {

/// A user's id for the frames of that user's sessions, a group's id for the
/// presence and typing of its members, or one of the names below. They cannot
/// collide: a user's id has no `:`, and a group's id has a prefix of its own.
using channel = std::string;

inline constexpr std::string_view presence_prefix = "presence:";
inline constexpr std::string_view members_prefix = "members:";

/// Changes of the user's presence, for sessions that watch the user.
[[nodiscard]] inline channel presence_channel(const user_id& user) {
  return channel{presence_prefix} + user.value();
}

/// The frames of a large group, for the sessions of its members.
[[nodiscard]] inline channel members_channel(const conv_id& group) {
  return channel{members_prefix} + group.value();
}

/// Wakes readers of the event feed when an event was stored.
inline constexpr std::string_view stored_events_channel = "feed:stored";
/// All marks, typing and presence, for readers of the feed that ask for them.
inline constexpr std::string_view live_events_channel = "feed:live";

/// The shard of the user or group that the channel is about.
[[nodiscard]] inline shard_id shard_of_channel(std::string_view name) noexcept {
  if (name.starts_with(presence_prefix))
    name.remove_prefix(presence_prefix.size());
  else if (name.starts_with(members_prefix))
    name.remove_prefix(members_prefix.size());
  return shard_id{
    static_cast<std::uint16_t>(stable_hash(name) % limits::shard_count)};
}

} // namespace caucus::cluster
