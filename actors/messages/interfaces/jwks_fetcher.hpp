// Interface of the actor that fetches the keys of external JWT issuers.
#pragma once

#include "actors/messages/interfaces/push.hpp"

namespace caucus {

struct fetch_jwks {
  std::string url; // a `jwks_url` in the `jwt-issuer` setting
};

/// JWKS FETCHER: one per node. Keeps the keys in `auth::issuer_registry`
/// current.
using jwks_fetcher_actor = caf::typed_actor<
  // Responds after a fetch that started later than this request. Fails with
  // errc::unavailable and the reason.
  caf::result<void>(fetch_jwks),
  // The `jwt-issuer` setting has changed.
  caf::result<void>(caf::update_atom),
  // INTERNAL: an HTTP response from an issuer.
  caf::result<void>(push_done)>;

} // namespace caucus
