// Interface of the actor that calls moderation webhooks.
#pragma once

#include "actors/messages/interfaces/push.hpp"
#include "model/integrations/check.hpp"

namespace caucus {

struct check_call {
  std::string check; // the webhook's name
  user_id sender;
  std::string request; // JSON
};

/// CHECKER: one per node. Calls moderation webhooks before messages are stored.
using checker_actor = caf::typed_actor<
  // Returns the verdict on a message. If the HTTP request fails, the webhook's
  // `on_failure` policy decides. errc::unavailable means that the webhook was
  // not called, and the command can be retried.
  caf::result<check_verdict>(check_call),
  // INTERNAL: the webhook's response, from the HTTP client thread.
  caf::result<void>(push_done),
  // INTERNAL: timeout while waiting for the list of moderation webhooks.
  caf::result<void>(caf::tick_atom)>;

} // namespace caucus
