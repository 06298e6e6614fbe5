// Treats arbitrary bytes as an OpenID provider's response, or as `--oidc`. No
// input may crash the node, pass as an ID token, or produce a malformed user
// id.
#include "auth/oidc/code_flow.hpp"
#include "tests/fuzz/target.hpp"

namespace caucus::oidc_fuzz {

FUZZ_TARGET(oidc, text) {
  namespace oidc = auth::oidc;
  const oidc::options settings{.issuer = "https://id.example",
                               .admin_claim = "realm.roles",
                               .admin_value = "admin",
                               .trusts_user = text.size() % 2 == 0,
                               .rules = {.domains = "a.example"}};
  (void)oidc::parse_options(text);
  (void)oidc::read_discovery(settings, text);
  const auto header = oidc::read_tokens(text).value_or({}).access_token;
  if (header.find_first_of("\r\n") != std::string::npos
      || oidc::check_id_token(settings, {}, {}, text, 1))
    std::abort();
  const auto user = oidc::add_userinfo(settings, {"1"}, text).value_or({});
  for (const auto& id : oidc::describe_newcomer(settings, user).ids)
    if (!valid_user_id(id.value()))
      std::abort();
}

} // namespace caucus::oidc_fuzz
