// The daily write quota per user, shared by WebSocket and REST API commands.
#pragma once

#include "actors/connection/connection.hpp"

namespace caucus {

/// The error message for a user who has used up a daily quota of `max` bytes.
[[nodiscard]] std::string quota_text(std::uint64_t max, std::uint32_t wait_ms);

/// Adds an accepted command's size to `written`, and reports the bytes in
/// batches to the user's shard, which stores the total for all nodes. Once the
/// quota is used up, this node rejects the user's writes until the day ends
/// (UTC).
void count_written(caf::actor_system& system,
                   const connection_services& services, const user_id& user,
                   std::uint64_t bytes, byte_count& written);

} // namespace caucus
