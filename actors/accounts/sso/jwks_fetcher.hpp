// The actor that fetches the keys of JWT issuers that have a `jwks_url`.
#pragma once

#include "actors/runtime/ask.hpp"
#include "actors/services/services.hpp"
#include "auth/token.hpp"
#include "net/outbound/sender.hpp"

namespace caucus {

struct jwks_fetcher_deps {
  services_ptr services;
  std::shared_ptr<auth::issuer_registry> issuers;
  std::shared_ptr<outbound::sender> sender;
};

jwks_fetcher_actor spawn_jwks_fetcher(caf::actor_system& system,
                                      jwks_fetcher_deps deps);

/// Refetches the keys at `url`, which is `auth::claims::stale_jwks_url`. Fails
/// with errc::unavailable and a message for the client.
task<> refresh_jwks(caf::scheduled_actor* self, const actor_registry& actors,
                    std::string url);

} // namespace caucus
