// Enforces a user's daily write quota.
#include "actors/connection/daily_bytes.hpp"

#include "actors/services/messaging.hpp"
#include "model/limits.hpp"

#include <algorithm>

namespace caucus {

namespace {

constexpr unix_ms day_ms = 24 * 60 * 60 * 1000;

std::string size_text(std::uint64_t bytes) {
  constexpr std::uint64_t kib = 1024;
  return bytes < kib * kib ? std::to_string(bytes / kib) + " KiB"
                           : std::to_string(bytes / kib / kib) + " MiB";
}

} // namespace

std::string quota_text(std::uint64_t max, std::uint32_t wait_ms) {
  const auto minutes = wait_ms / 60'000 + 1;
  return "You have reached your daily write quota of " + size_text(max)
         + ". You can write again in " + std::to_string(minutes / 60) + " h "
         + std::to_string(minutes % 60) + " min.";
}

void count_written(caf::actor_system& system,
                   const connection_services& services, const user_id& user,
                   std::uint64_t bytes, byte_count& written) {
  const auto max
    = services.node_services->settings.get().clients.user_bytes_per_day;
  if (bytes == 0 || max == 0)
    return;
  const auto sum = written.add(
    bytes, std::max<std::uint64_t>(max / limits::user_bytes_parts, 1));
  if (sum == 0)
    return;
  const auto wall = services.node_services->now();
  const auto day = wall / day_ms;
  const auto end = system.clock().now().time_since_epoch()
                   + std::chrono::milliseconds{(day + 1) * day_ms - wall};
  const count_bytes command{user, static_cast<std::uint32_t>(day), sum, max};
  // A separate actor waits for the result, because the connection of a REST API
  // request may have ended by then.
  system.spawn([node_services = services.node_services, users = services.users,
                command, end](caf::event_based_actor* self) {
    propose_command(self, node_services->actors, shard_of(command.user),
                    command,
                    [self, users, command, end](const apply_result& counted) {
                      if (counted.error == errc::quota_exceeded)
                        users->with_bytes(
                          command.user, self->clock().now().time_since_epoch(),
                          [end](byte_count& user) { user.close(end); });
                    });
  });
}

} // namespace caucus
