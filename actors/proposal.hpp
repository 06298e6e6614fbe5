// Sends a command to its shard's log.
#pragma once

#include "actors/services.hpp"
#include "actors/type_ids.hpp"
#include "model/command.hpp"

#include <functional>

namespace caucus {

/// What an error of a proposal means. A replica that crashed may have committed
/// the command all the same: the outcome is unknown (`timeout`).
[[nodiscard]] inline errc outcome_of(const caf::error& why) noexcept {
  if (why == caf::sec::broken_promise)
    return errc::timeout;
  return to_errc(why);
}

[[nodiscard]] inline propose make_proposal(shard_id shard,
                                           const command& command) {
  return {shard, std::make_shared<const std::string>(encode_command(command))};
}

/// `propose_command` for work that is done for each message. It saves the
/// allocations of a std::function, but each caller takes long to compile.
template <class Self, class F>
void propose_inline(Self* self, const services& world, shard_id shard,
                    const command& command, F f) {
  self->request(world.router, caf::infinite, make_proposal(shard, command))
    .then([f](const apply_result& result) mutable { f(result); },
          [f](const caf::error& why) mutable {
            apply_result result;
            result.error = outcome_of(why);
            f(result);
          });
}

/// Asks the leader of `shard` to commit `command`, then calls `then` with
/// the result. If none came, it gets one whose `error` is `timeout` if the
/// outcome is unknown, or another code if nothing was done. There is no time
/// limit: a caller that answers a client must set its own.
template <class Self>
void propose_command(Self* self, const services& world, shard_id shard,
                     const command& command,
                     std::function<void(const apply_result&)> then) {
  propose_inline(self, world, shard, command, std::move(then));
}

} // namespace caucus
