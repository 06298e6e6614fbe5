// What a command uses of its user's quotas, over WebSocket and HTTP alike.
// `quota_cost` in model/frame_ops.hpp explains the units.
#pragma once

#include "actors/client/connection.hpp"
#include "model/frame.hpp"

namespace caucus {

/// The cost that the command's frame shows, before it is run. At least 1.
[[nodiscard]] std::uint32_t cost_of(const frame::op& op);

/// The further cost that only the answer shows. May be 0.
[[nodiscard]] std::uint32_t cost_of(const frame::reply& reply);

/// The bytes that the command stores for good. May be 0.
[[nodiscard]] std::uint64_t bytes_of(const frame::op& op);

/// Whether the answer is a page, which may have hundreds of kilobytes.
[[nodiscard]] bool asks_for_page(const frame::op& op) noexcept;

/// Says that the user has written `max` bytes today and must wait.
[[nodiscard]] std::string quota_text(std::uint64_t max, std::uint32_t wait_ms);

/// Counts the bytes of an accepted command in `written`, and reports larger
/// sums to the user's shard, which adds up the bytes of all nodes on disk. If
/// the user has reached the limit, this node refuses more until the day ends.
void count_written(caf::actor_system& system, const connection_world& world,
                   const user_id& user, std::uint64_t bytes,
                   byte_count& written);

} // namespace caucus
