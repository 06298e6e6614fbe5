// Treats arbitrary bytes as a token, a set of JWK keys or an issuer's options.
// None may crash the node or count as a valid token.
#include "auth/issuer.hpp"

#include <cstddef>
#include <cstdint>
#include <cstdlib>
#include <memory>
#include <string>
#include <string_view>

namespace {

/// Uses a signing key that is not in the seed corpus, so no input is valid.
caucus::auth::token_authority make_authority() {
  using caucus::auth::signature_kind;
  const auto registry = std::make_shared<caucus::auth::issuer_registry>();
  registry->set({{"idp",
                  "",
                  "sub",
                  {{"", signature_kind::hs256, std::string(32, '\x7F')},
                   {"", signature_kind::rs256, "no key"},
                   {"", signature_kind::es256, "no key"}}}});
  return caucus::auth::token_authority{std::string(32, '\x7E'), registry};
}

} // namespace

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data,
                                      std::size_t size) {
  static const auto authority = make_authority();
  const std::string_view text{reinterpret_cast<const char*>(data), size};
  caucus::auth::claims who;
  if (authority.verify(text, 1, who) == caucus::errc::none
      || authority.unseal("reset", text, 1)
      || authority.verify_admin(text, 1) == caucus::errc::none)
    std::abort();
  for (const auto& key : caucus::auth::read_jwks(text))
    if (key.bytes.empty())
      std::abort();
  (void)caucus::auth::parse_issuer(text);
  return 0;
}
