// Retries a request while its shard has no leader.
#pragma once

#include "actors/runtime/actor_clock.hpp"
#include "actors/runtime/fresh_seed.hpp"
#include "actors/services/requests.hpp"
#include "actors/services/retry_policy.hpp"

#include <atomic>
#include <random>

namespace caucus {

/// Calls `attempt` until its task succeeds, `policy` gives up or `*stop` is
/// set. `stop` must outlive the actor.
template <class Attempt>
std::invoke_result_t<Attempt>
retry_request(caf::scheduled_actor* self, Attempt attempt, retry_policy policy,
              const std::atomic<bool>* stop = nullptr) {
  for (;;) {
    auto result = AWAIT_RESULT(attempt());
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

/// Like `retry_request`. Each attempt times out after limits::command_timeout.
template <class Handle, class Message>
task<response_t<Handle, Message>>
ask_with_retries(caf::scheduled_actor* self, Handle target, Message message,
                 retry_policy policy, const std::atomic<bool>* stop = nullptr) {
  auto attempt = [self, target, message = std::move(message)] {
    return ask(self, target, message, limits::command_timeout);
  };
  return retry_request(self, std::move(attempt), policy, stop);
}

} // namespace caucus
