// Tests which account an SSO login gets. Tries all combinations of the
// provider's claims, the options, and the id under which the user Ida was
// imported.
#include "auth/oidc/code_flow.hpp"

#include <doctest/doctest.h>

#include <utility>

namespace account_choice_test {

using namespace caucus;
using namespace caucus::auth::oidc;
using texts = std::vector<std::string>;

/// Returns every string that consists of `start` followed by one item of each
/// list.
texts combine(const std::string& start, const std::vector<texts>& lists) {
  texts all{start};
  for (const auto& list : lists)
    for (const auto& head : std::exchange(all, {}))
      for (const auto& tail : list)
        all.push_back(tail.empty() ? head : head + ',' + tail);
  return all;
}

bool has(const std::string& text, const char* part) {
  return text.find(part) != text.npos;
}

/// Computes the expected result from the raw strings, so that it shares no bug
/// with the code under test.
struct expectation {
  std::string option;
  std::string claims;

  bool has_her_email() const { return has(claims, R"("ida@acme.example")"); }
  bool has_her_name() const { return has(claims, R"("Ida")"); }
  bool has_her_upn() const { return has(claims, "Ida@Acme"); }
  bool proves_email() const {
    return has_her_email() && !has(claims, "false")
           && (has(claims, "true") || has(option, "trust_email"));
  }
  bool is_admitted() const {
    return (!has(option, ",domain=") || proves_email())
           && (!has(option, "group=") || has(claims, R"("staff")"));
  }
  bool opens(const std::string& id) const {
    const bool by_email = has(option, "user=email");
    if (!has(option, "trust_user"))
      return false;
    if (!by_email && has_her_name())
      return !has(id, "@");
    const bool proves_upn
      = has_her_upn()
        && (has_her_email() ? proves_email() : has(option, "trust_email"));
    return (by_email ? proves_email() : proves_upn)
           && has(id, "@") != has(option, "strip_domain");
  }
  bool may_be_her() const {
    return has_her_email()
           || (!has(option, "user=email") && (has_her_name() || has_her_upn()));
  }
};

void check_login(const options& settings, const expectation& expected) {
  INFO(expected.option, " ", expected.claims);
  const auto known
    = add_userinfo(settings, {"7"}, expected.claims + '}').value();
  REQUIRE(known.admission.has_value() == expected.is_admitted());
  const auto wanted = describe_newcomer(settings, known);
  for (const std::string id : {"ida", "ida@acme.example", "IDA@acme.example"}) {
    CAPTURE(id);
    const auto chosen
      = choose_account(wanted, {{.user = user_id{id}, .unclaimed = true}});
    const bool gets_in = chosen.admission.has_value();
    const bool gets_hers
      = gets_in && chosen.is_vouched && chosen.ids.at(0).value() == id;
    REQUIRE(gets_hers == expected.opens(id));
    if (gets_in && !gets_hers) {
      REQUIRE_FALSE(expected.may_be_her());
      REQUIRE(chosen.needs_invite);
    }
  }
}

TEST_CASE(
  "an SSO identity maps to exactly one account, which no other identity gets") {
  const auto logins = combine(
    R"({"sub":"7")",
    {{"", R"("preferred_username":"Ida")",
      R"("preferred_username":"Ida@Acme.example")",
      R"("preferred_username":"ida@evil.example")",
      R"("preferred_username":"eve")", R"("preferred_username":7)"},
     {"", R"("email":"ida@acme.example")", R"("email":"ida@notacme.example")",
      R"("email":"ida@x@acme.example")", R"("email":"acme.example")"},
     {"", R"("email_verified":true)", R"("email_verified":"false")"},
     {"", R"("groups":["x","staff"])", R"("groups":"staffers")"}});
  for (const auto& option : combine(
         "issuer=https://a,client_id=c,invite=true",
         {{"", "user=email"},
          {"", "trust_email=true"},
          {"", "trust_user=true", "group=staff,domain=b.example ACME.example",
           "trust_user=true,domain=acme.example,strip_domain=true"}})) {
    const auto settings = parse_options(option);
    REQUIRE(settings.has_value());
    for (const auto& claims : logins)
      check_login(settings.value(), {option, claims});
  }
}

TEST_CASE("an issuer URL with a password is rejected, and not quoted") {
  const auto error
    = parse_options("issuer=https://u:PASSW@a,client_id=c").error();
  CHECK(has(error, "or a password"));
  CHECK_FALSE(has(error, "PASSW"));
}

} // namespace account_choice_test
