// Reads the event feeds of the shards that this node leads. Blocks on disk I/O,
// so call it only from a reader actor.
#pragma once

#include "actors/messages/disk_messages.hpp"

namespace caucus {

/// Turns stored event feed rows into events, using the current content of
/// messages and users. Omits the events of conversations and users that no
/// longer exist.
[[nodiscard]] feed_part load_feed(storage::state_store& store,
                                  const read_feed& query);

} // namespace caucus
