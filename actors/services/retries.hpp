// Retries a request while its shard has no leader.
#pragma once

#include "actors/runtime/actor_clock.hpp"
#include "actors/runtime/fresh_seed.hpp"
#include "actors/services/requests.hpp"
#include "actors/services/retry_policy.hpp"

#include <atomic>
#include <random>

namespace caucus {

/// Retries until the request succeeds, `policy` gives up or `*stop` is set.
/// Each attempt times out after limits::command_timeout. `stop` must outlive
/// the actor.
template <class Handle, class Message>
task<answer_t<Handle, Message>>
ask_with_retries(caf::scheduled_actor* self, Handle target, Message message,
                 retry_policy policy, const std::atomic<bool>* stop = nullptr) {
  for (;;) {
    auto result
      = AWAIT_RESULT(ask(self, target, message, limits::command_timeout));
    if (result)
      co_return std::move(*result);
    const auto code = code_of(result);
    std::minstd_rand rng{fresh_seed()};
    const auto wait = policy.next(code, mono_now(self), rng);
    if (!wait || (stop != nullptr && *stop))
      co_return error_with(policy.outcome(code), text_of(result.error()));
    AWAIT(delay(self, *wait));
  }
}

} // namespace caucus
