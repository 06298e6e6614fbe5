// Parses `--oidc`, which configures the identity provider for SSO.
#include "auth/oidc/options.hpp"

#include "support/host_port.hpp"
#include "support/parsed_url.hpp"
#include "support/text.hpp"

#include <algorithm>

namespace caucus::auth::oidc {

expected<options> parse_options(std::string_view text) {
  options settings;
  const option_fields fields{{"issuer", &settings.issuer},
                             {"client_id", &settings.client_id},
                             {"secret", &settings.secret_file},
                             {"label", &settings.label},
                             {"scope", &settings.scope},
                             {"user", &settings.user_claim},
                             {"name", &settings.name_claim},
                             {"admin", &settings.admin_value},
                             {"admin_claim", &settings.admin_claim},
                             {"trust_user", &settings.trusts_user},
                             {"strip_domain", &settings.strips_domain},
                             {"invite", &settings.invite}};
  if (const auto parsed = read_option_fields(text, fields, settings.rules);
      !parsed)
    return unexpected{parsed.error()};
  if (settings.issuer.empty() || settings.client_id.empty())
    return unexpected{"requires issuer=URL and client_id="};
  // Credentials in the issuer URL would leak into logs and the settings list.
  if (settings.issuer.find('@') != std::string::npos)
    return unexpected{"issuer= must not contain @, a username or a password"};
  if (!is_secure_url(settings.issuer))
    return unexpected{
      "issuer= must be a valid URL, with https:// unless it is on loopback"};
  if ((' ' + settings.scope + ' ').find(" openid ") == std::string::npos)
    return unexpected{"scope= must contain openid"};
  // Stripping two different domains could map two users to the same username.
  if (const auto& domains = settings.rules.domains;
      settings.strips_domain
      && (!settings.trusts_user || domains.empty()
          || domains.find(' ') != std::string::npos))
    return unexpected{
      "strip_domain= requires trust_user=true, and exactly one domain in "
      "domain="};
  return settings;
}

bool is_secure_url(std::string_view url) {
  const auto is_odd
    = [](char c) { return c <= ' ' || c > '~' || c == '\\' || c == '#'; };
  const auto parsed = parse_url(url);
  if (!parsed || std::ranges::any_of(url, is_odd))
    return false;
  if (!url.starts_with("http://") || parsed->has_credentials)
    return url.starts_with("https://");
  // Accept only canonical loopback hosts: nodes of the previous release
  // reject variants such as `127.1`.
  const auto address = split_address(parsed->authority);
  const auto host = address ? address->host : parsed->authority;
  return host == "localhost" || host == "127.0.0.1" || host == "::1";
}

} // namespace caucus::auth::oidc
