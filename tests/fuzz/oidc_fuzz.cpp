// Treats arbitrary bytes as an OpenID provider's response, or as `--oidc`. No
// input may crash the node, pass as an ID token, or produce a malformed user
// id.
#include "auth/oidc/code_flow.hpp"

#include <cstddef>
#include <cstdint>
#include <cstdlib>

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data,
                                      std::size_t size) {
  namespace oidc = caucus::auth::oidc;
  const std::string_view text{reinterpret_cast<const char*>(data), size};
  const oidc::options settings{.issuer = "https://id.example",
                               .admin_claim = "realm.roles",
                               .admin_value = "admin",
                               .trusts_user = size % 2 == 0,
                               .rules = {.domains = "a.example"}};
  (void)oidc::parse_options(text);
  (void)oidc::read_discovery(settings, text);
  const auto header = oidc::read_tokens(text).value_or({}).access_token;
  if (header.find_first_of("\r\n") != std::string::npos
      || oidc::check_id_token(settings, {}, {}, text, 1))
    std::abort();
  const auto user = oidc::add_userinfo(settings, {"1"}, text).value_or({});
  for (const auto& id : oidc::describe_newcomer(settings, user).ids)
    if (!caucus::valid_user_id(id.value()))
      std::abort();
  return 0;
}
