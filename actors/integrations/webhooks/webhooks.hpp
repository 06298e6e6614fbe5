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

/// Fails if the webhook belongs to an API key, and no valid service key has
/// that name. Check this before every request to a webhook.
[[nodiscard]] expected<void> check_webhook_owner(const node_services& services,
                                                 const webhook& definition);

webhooks_actor spawn_webhooks(caf::actor_system& system, webhooks_deps deps);

} // namespace caucus
