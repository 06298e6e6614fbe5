// What a command uses of its user's quotas.
#include "actors/client/command_cost.hpp"

#include "actors/messaging.hpp"
#include "model/limits.hpp"

#include <algorithm>

namespace caucus {

namespace {

constexpr std::uint32_t part(std::size_t count, std::size_t of_one) {
  return static_cast<std::uint32_t>(count / of_one);
}

/// The work that only the answer shows: rows that were read, messages in them,
/// and people who were told.
template <class Reply>
std::uint32_t further_cost(const Reply& reply) {
  if constexpr (requires { reply.audience; })
    return part(reply.audience, people_per_unit);
  else if constexpr (requires { reply.messages; })
    return part(reply.messages.size(), messages_per_unit);
  else if constexpr (requires { reply.members; })
    return part(reply.members.size(), rows_per_unit);
  else if constexpr (requires { reply.contacts; })
    return part(reply.contacts.size(), rows_per_unit);
  else if constexpr (requires { reply.conversations; })
    return part(reply.conversations.size(), rows_per_unit);
  else
    return 0;
}

std::uint32_t further_cost(const frame::sync_page& page) {
  std::size_t messages = 0;
  for (const auto& row : page.conversations)
    messages += row.messages.size();
  return part(page.conversations.size(), rows_per_unit)
         + part(messages, messages_per_unit);
}

quota_cost quota_cost_of(const frame::op& op) {
  return std::visit(
    [](const auto& command) -> quota_cost {
      if constexpr (requires { command.cost(); })
        return command.cost();
      else
        return {};
    },
    op);
}

constexpr unix_ms day_ms = 24 * 60 * 60 * 1000;

std::string size_text(std::uint64_t bytes) {
  constexpr std::uint64_t kib = 1024;
  return bytes < kib * kib ? std::to_string(bytes / kib) + " KiB"
                           : std::to_string(bytes / kib / kib) + " MiB";
}

} // namespace

std::uint32_t cost_of(const frame::op& op) {
  return static_cast<std::uint32_t>(quota_cost_of(op).units);
}

std::uint32_t cost_of(const frame::reply& reply) {
  return std::visit([](const auto& x) { return further_cost(x); }, reply);
}

std::uint64_t bytes_of(const frame::op& op) {
  const auto bytes = quota_cost_of(op).bytes;
  // The entry has the group's data again, even if the command does not.
  const auto* update = std::get_if<frame::conv_update>(&op);
  return update != nullptr && !update->data ? bytes + limits::data_bytes_max
                                            : bytes;
}

bool asks_for_page(const frame::op& op) noexcept {
  return std::visit(
    [](const auto& command) {
      return requires {
        command.after;
      };
    },
    op);
}

std::string quota_text(std::uint64_t max, std::uint32_t wait_ms) {
  const auto minutes = wait_ms / 60'000 + 1;
  return "You have written " + size_text(max)
         + " today, as much as one user may. You can write again in "
         + std::to_string(minutes / 60) + " h " + std::to_string(minutes % 60)
         + " min.";
}

void count_written(caf::actor_system& system, const connection_world& world,
                   const user_id& user, std::uint64_t bytes,
                   byte_count& written) {
  const auto max = world.limits.user_bytes_per_day;
  if (bytes == 0 || max == 0)
    return;
  const auto sum = written.add(
    bytes, std::max<std::uint64_t>(max / limits::user_bytes_parts, 1));
  if (sum == 0)
    return;
  const auto wall = world.services->now();
  const auto day = wall / day_ms;
  const auto end = system.clock().now().time_since_epoch()
                   + std::chrono::milliseconds{(day + 1) * day_ms - wall};
  const count_bytes command{user, static_cast<std::uint32_t>(day), sum, max};
  // A new actor takes the answer, because an HTTP client is gone by then.
  system.spawn([services = world.services, users = world.users, command,
                end](caf::event_based_actor* self) {
    propose_command(self, *services, shard_of(command.user), command,
                    [self, users, command, end](const apply_result& counted) {
                      if (counted.error == errc::quota_exceeded)
                        users->with_bytes(
                          command.user, self->clock().now().time_since_epoch(),
                          [end](byte_count& user) { user.close(end); });
                    });
  });
}

} // namespace caucus
