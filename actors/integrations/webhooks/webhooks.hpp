// Delivers the event feed to outgoing webhooks.
#pragma once

#include "actors/services/services.hpp"
#include "auth/token.hpp"

namespace caucus {

struct webhooks_deps {
  services_ptr services;
  std::shared_ptr<outbound::sender> sender;
  std::shared_ptr<const auth::token_authority> tokens;
  std::uint32_t seed = 0; // for retry jitter
};

webhooks_actor spawn_webhooks(caf::actor_system& system, webhooks_deps deps);

} // namespace caucus
