// The actors that handle registration, login and user tokens.
#pragma once

#include "actors/services/services.hpp"
#include "auth/token.hpp"

namespace caucus {

/// Hashes and verifies passwords with argon2id, on a dedicated thread.
hasher_actor spawn_hasher(caf::actor_system& system);

struct accounts_deps {
  services_ptr services;
  std::shared_ptr<const auth::token_authority> tokens;
  std::vector<hasher_actor> hashers{};
};

accounts_actor spawn_accounts(caf::actor_system& system, accounts_deps deps);

} // namespace caucus
