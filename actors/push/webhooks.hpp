// Sends the event feed to the webhooks.
#pragma once

#include "actors/services/services.hpp"

namespace caucus {

struct webhooks_deps {
  services_ptr services;
  std::shared_ptr<push::sender> sender;
  std::uint32_t seed = 0;         // for the jitter of retries
  bool private_addresses = false; // as the sender allows them
};

webhooks_actor spawn_webhooks(caf::actor_system& system, webhooks_deps deps);

} // namespace caucus
