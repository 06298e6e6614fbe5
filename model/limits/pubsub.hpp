// Limits of the subscriptions that say which nodes get a frame.
#pragma once

#include <chrono>
#include <cstddef>

namespace caucus::limits {

using namespace std::chrono_literals;

/// Channels of one shard whose subscribers a node remembers. Beyond: it forgets
/// them all, and asks again for those that it needs.
inline constexpr std::size_t cached_channels_max = 16 * 1024;
/// A node cleans one shard's cache at this interval. So it forgets a channel
/// one to two minutes after its last frame.
inline constexpr auto channel_sweep_interval = 1s;
/// Channels in one list or lookup. Beyond: a further message.
inline constexpr std::size_t channels_per_mail_max = 1024;
/// How long a frame waits for a registry's answer, and how many frames wait.
/// Beyond: they go to all nodes.
inline constexpr auto lookup_timeout = 500ms;
inline constexpr std::size_t held_frames_max = 4096;
/// A registry forgets a node that it has not reached for this long. By then
/// the node has long stopped relying on it.
inline constexpr auto registry_forget_time = 60s;
/// A node stays subscribed to the feed for one to two times this after its
/// last waiting reader.
inline constexpr auto feed_linger = 5s;

} // namespace caucus::limits
