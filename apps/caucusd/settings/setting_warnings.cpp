// Finds settings that are valid, but unsafe or likely to lock users out.
#include "apps/caucusd/settings/setting_warnings.hpp"

#include "cluster/health/checks.hpp"

namespace caucus::node {

namespace {

void add_issuer_warnings(const auth::issuer& issuer,
                         std::vector<node_problem>& found) {
  const cluster::check_values named{{"issuer", issuer.name}};
  const auto advise = [&](const std::string& text) {
    found.push_back(make_problem("jwt_issuer_advice",
                                 {{"issuer", issuer.name}, {"advice", text}}));
  };
  const auto& sso = issuer.sso;
  if (issuer.audience.empty() && sso)
    found.push_back(make_problem("jwt_audience_required", named));
  else if (issuer.lacks_audience())
    found.push_back(make_problem("jwt_audience_missing", named));
  else if (issuer.audience.empty())
    advise("set audience=; without it, JWTs that have an `aud` are rejected");
  if (issuer.user_claim != "sub")
    advise("send a permanent `sub` in every JWT; an account rejects all but "
           "the first `sub` that it sees");
  if (!sso)
    return;
  if (!issuer.rules.inherited.empty() || !sso->rules.inherited.empty())
    found.push_back(make_problem("jwt_restrictions_differ", named));
  if (!sso->admin_value.empty())
    advise("send the claim `" + sso->admin_claim
           + "` in every JWT; a JWT without it demotes an admin");
  if (!issuer.may_create_accounts())
    advise("new users must first log in through SSO, because oidc has "
           "invite=true");
  if (!issuer.may_claim_accounts())
    advise("to let JWTs claim imported accounts, set trust_user=true in oidc");
}

} // namespace

std::vector<node_problem> find_setting_warnings(const parsed_settings& values) {
  std::vector<node_problem> found;
  if (!values.mail.smtp_url.empty() && !values.has_mail)
    found.push_back(make_problem("mail_from_missing"));
  for (const auto& issuer : values.issuers)
    add_issuer_warnings(issuer, found);
  return found;
}

std::string describe_warning(const node_problem& warning) {
  return warning.text + (warning.text.empty() ? "" : "; ") + warning.advice;
}

} // namespace caucus::node
