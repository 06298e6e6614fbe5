// Reads the event feeds of the shards that this node leads. This blocks, so
// only readers do it.
#pragma once

#include "actors/messages/disk_messages.hpp"

namespace caucus {

/// Turns rows of the feed into events, with the content that they have now.
/// Leaves out events of conversations and users that no longer exist.
[[nodiscard]] feed_part load_feed(storage::state_store& store,
                                  const read_feed& query);

} // namespace caucus
