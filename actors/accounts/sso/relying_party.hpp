// The OIDC relying party: the actor that calls the identity provider for SSO.
#pragma once

#include "actors/services/services.hpp"
#include "auth/oidc/options.hpp"
#include "net/outbound/sender.hpp"

#include <memory>

namespace caucus {

struct relying_party_deps {
  services_ptr services;
  auth::oidc::options settings;
  std::shared_ptr<outbound::sender> sender;
  accounts_actor accounts;
};

relying_party_actor spawn_relying_party(caf::actor_system& system,
                                        relying_party_deps deps);

} // namespace caucus
