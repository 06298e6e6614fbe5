// The actors behind registration, login, and users' tokens.
#pragma once

#include "actors/services.hpp"
#include "auth/password.hpp"
#include "auth/token.hpp"
#include "model/registration.hpp"

namespace caucus {

/// Hashes and checks passwords with argon2id, on a thread of its own.
class hasher_state {
public:
  static inline const char* name = "hasher";

  explicit hasher_state(hasher_actor::pointer) {}

  hasher_actor::behavior_type make_behavior() {
    return {
      [](const make_hash& request) {
        return auth::hash_password(request.password);
      },
      [](const check_hash& request) {
        return auth::verify_password(request.hash, request.password);
      },
    };
  }
};

using hasher_impl = hasher_actor::stateful_impl<hasher_state>;

struct accounts_deps {
  services_ptr world;
  std::shared_ptr<const auth::token_authority> tokens;
  std::vector<hasher_actor> hashers{};
  registration mode = registration::open;
};

accounts_actor spawn_accounts(caf::actor_system& system, accounts_deps deps);

} // namespace caucus
