// Treats arbitrary bytes as a token, a set of JWK keys or an issuer's options.
// None may crash the node or count as a valid token.
#include "auth/issuer.hpp"
#include "tests/fuzz/target.hpp"

#include <memory>
#include <string>

namespace caucus::token_fuzz {

/// Uses a signing key that is not in the seed corpus, so no input is valid.
auth::token_authority make_authority() {
  using auth::signature_kind;
  const auto registry = std::make_shared<auth::issuer_registry>();
  registry->set({{"idp",
                  "",
                  "sub",
                  {{"", signature_kind::hs256, std::string(32, '\x7F')},
                   {"", signature_kind::rs256, "no key"},
                   {"", signature_kind::es256, "no key"}}}});
  return auth::token_authority{std::string(32, '\x7E'), registry};
}

FUZZ_TARGET(token, text) {
  static const auto authority = make_authority();
  auth::claims who;
  if (authority.verify(text, 1, who) == errc::none
      || authority.unseal("reset", text, 1)
      || authority.verify_admin(text, 1) == errc::none)
    std::abort();
  for (const auto& key : auth::read_jwks(text))
    if (key.bytes.empty())
      std::abort();
  (void)auth::parse_issuer(text);
}

} // namespace caucus::token_fuzz
