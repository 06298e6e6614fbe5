// The names of the pub/sub channels that a node can subscribe to.
#pragma once

#include "model/ids.hpp"
#include "model/limits.hpp"

#include <string>
#include <string_view>

namespace caucus::cluster {

/// A pub/sub channel name: a user id (events for that user's connections), a
/// chat group id (its members' presence and typing events), or one of the names
/// below. Names cannot collide, because user ids contain no `:` and group ids
/// have their own prefix.
using channel = std::string;

inline constexpr std::string_view presence_prefix = "presence:";
inline constexpr std::string_view members_prefix = "members:";

/// Carries a user's presence changes to the connections that watch the user.
[[nodiscard]] inline channel presence_channel(const user_id& user) {
  return channel{presence_prefix} + user.value();
}

/// The pub/sub channel that carries a large chat group's events to its members'
/// connections.
[[nodiscard]] inline channel members_channel(const conv_id& group) {
  return channel{members_prefix} + group.value();
}

/// The pub/sub channel that wakes readers of the event feed (the event stream
/// for backends) when an event was stored.
inline constexpr std::string_view stored_events_channel = "feed:stored";
/// The pub/sub channel that carries all receipts, typing and presence events to
/// the backends that requested them through the event feed.
inline constexpr std::string_view live_events_channel = "feed:live";

/// The shard of the user or chat group that the pub/sub channel is about.
[[nodiscard]] inline shard_id shard_of_channel(std::string_view name) noexcept {
  if (name.starts_with(presence_prefix))
    name.remove_prefix(presence_prefix.size());
  else if (name.starts_with(members_prefix))
    name.remove_prefix(members_prefix.size());
  return shard_id{
    static_cast<std::uint16_t>(stable_hash(name) % limits::shard_count)};
}

} // namespace caucus::cluster
