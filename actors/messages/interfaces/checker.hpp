// The messages of the actor that asks checks.
#pragma once

#include "actors/messages/interfaces/push.hpp"
#include "model/integrations/check.hpp"

namespace caucus {

struct check_call {
  std::string check; // the webhook's name
  user_id sender;
  std::string request; // JSON
};

/// CHECKER: one per node: asks webhooks whether messages may be stored.
using checker_actor = caf::typed_actor<
  // From a conversation. Answers by the webhook's `on_failure` if the request
  // fails. errc::unavailable: the webhook was not asked, so try again.
  caf::result<check_verdict>(check_call),
  // INTERNAL: from the sender's thread: the webhook's answer.
  caf::result<void>(push_done),
  // INTERNAL: the list of checks may be late.
  caf::result<void>(caf::tick_atom)>;

} // namespace caucus
