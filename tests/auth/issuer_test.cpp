// Tests JWTs from external issuers.
#include "tests/auth/issuer_rig.hpp"

namespace issuer_test {

using namespace caucus;
using namespace caucus::auth;
using namespace caucus::auth::test;

TEST_CASE("a token of an external issuer names its user") {
  const auto who = with({{"", signature_kind::hs256, shared}});
  claims out;
  token_rejection why;
  REQUIRE(verify_external({who}, token_text{}.make(), now, out, why)
          == errc::none);
  CHECK(out.user == user_id{"ann"});
  CHECK(out.expires_ms == now + 60'000);
  CHECK(out.token.issuer == issuer_hash("idp"));
  CHECK(out.token.issued_ms == now - 1000);
  CHECK(out.token.hash != 0);
}

TEST_CASE("all three algorithms are supported") {
  CHECK(verify_token(with({{"", signature_kind::rs256, rsa().pem(false)}}),
                     signed_by(rsa(), JWT_ALG_RS256))
        == errc::none);
  CHECK(verify_token(with({{"", signature_kind::es256, ec().pem(false)}}),
                     signed_by(ec(), JWT_ALG_ES256))
        == errc::none);
  const key_pair other{EVP_EC_gen("P-256")};
  CHECK(verify_token(with({{"", signature_kind::es256, other.pem(false)}}),
                     signed_by(ec(), JWT_ALG_ES256))
        == errc::bad_token);
}

TEST_CASE("a public key is never used as a shared secret") {
  const auto pem = rsa().pem(false);
  token_text forged; // signed with the public key, which everybody knows
  forged.key = pem;
  CHECK(verify_token(with({{"", signature_kind::rs256, pem}}), forged)
        == errc::bad_token);
  CHECK(verify_token(with({{"", signature_kind::es256, pem}}), forged)
        == errc::bad_token);
}

TEST_CASE("an algorithm without a key is refused") {
  const auto who = with({{"", signature_kind::rs256, rsa().pem(false)}});
  CHECK(verify_token(who, signed_by(rsa(), JWT_ALG_RS512)) == errc::bad_token);
  token_text hs512;
  hs512.algorithm = JWT_ALG_HS512;
  CHECK(verify_token(with({{"", signature_kind::hs256, shared}}), hs512)
        == errc::bad_token);
  token_text none;
  none.algorithm = JWT_ALG_NONE;
  none.key.clear();
  for (const auto& issuer : {who, with({{"", signature_kind::hs256, shared}})})
    CHECK(verify_token(issuer, none) == errc::bad_token);
}

TEST_CASE("a claim with a wrong type is refused, not ignored") {
  const auto who = with({{"", signature_kind::hs256, shared}});
  const auto verify_with = [&who](const std::string& claims) {
    const auto text = R"({"iss":"idp","sub":"ann",)" + claims + '}';
    token_text token;
    token.claims = text.c_str();
    return verify_token(who, token);
  };
  const std::string good = R"("aud":"chat","exp":1800000060)";
  CHECK(verify_with(good) == errc::none);
  for (const auto* claim :
       {R"("nbf":"1900000000")", R"("nbf":null)", R"("nbf":[1])",
        R"("nbf":true)", R"("iat":"now")", R"("jti":5)"}) {
    CAPTURE(claim);
    CHECK(verify_with(good + ',' + claim) == errc::bad_token);
  }
  CHECK(verify_with(R"("aud":"chat","exp":"1800000060")") == errc::bad_token);
  CHECK(verify_with(R"("aud":["chat",5],"exp":1800000060)") == errc::bad_token);
}

TEST_CASE("a token needs a past `iat`, a verified address, and the group") {
  auto who = with({{"", signature_kind::hs256, shared}});
  const auto accepts = [&who](const std::string& claim) {
    const auto text = R"({"iss":"idp","sub":"ann","email":"a@b","aud":"chat",)"
                      R"("exp":1900000000,)"
                      + claim + '}';
    token_text token;
    token.claims = text.c_str();
    return verify_token(who, token) == errc::none;
  };
  CHECK(accepts(R"("iat":1800000060)"));
  CHECK_FALSE(accepts(R"("iat":1800000061)"));
  CHECK_FALSE(accepts(R"("iat":1800950400)"));
  who.user_claim = "email";
  CHECK(accepts(R"("email_verified":true)"));
  CHECK_FALSE(accepts(R"("x":1)"));
  who.rules = {.trusts_email = true, .group = "staff"};
  CHECK(accepts(R"("groups":["staff"])"));
  CHECK_FALSE(accepts(R"("groups":["guests"])"));
}

TEST_CASE("issuer, audience, user and times are checked") {
  const auto who = with({{"", signature_kind::hs256, shared}});
  const std::pair<const char*, errc> rows[]{
    {R"({"iss":"other","sub":"ann","aud":"chat","exp":1800000060})",
     errc::bad_token},
    {R"({"sub":"ann","aud":"chat","exp":1800000060})", errc::bad_token},
    {R"({"iss":"idp","sub":"ann","aud":"else","exp":1800000060})",
     errc::bad_token},
    {R"({"iss":"idp","sub":"ann","exp":1800000060})", errc::bad_token},
    {R"({"iss":"idp","sub":"ann","aud":["x","chat"],"exp":1800000060})",
     errc::none},
    {R"({"iss":"idp","sub":"ann","aud":["x"],"exp":1800000060})",
     errc::bad_token},
    {R"({"iss":"idp","sub":"auth0|5F7c","aud":"chat","exp":1800000060})",
     errc::none},
    {R"({"iss":"idp","sub":"Ann B","aud":"chat","exp":1800000060})",
     errc::bad_token},
    {R"({"iss":"idp","sub":5,"aud":"chat","exp":1800000060})", errc::bad_token},
    {R"({"iss":"idp","sub":"ann","aud":"chat","exp":1800000000})",
     errc::token_expired},
    {R"({"iss":"idp","sub":"ann","aud":"chat","exp":1800000000.5})",
     errc::none}, // RFC 7519, 2, allows fractions
    {R"({"iss":"idp","sub":"ann","aud":"chat","exp":1000000000000000000})",
     errc::none},
    {R"({"iss":"idp","sub":"ann","aud":"chat"})", errc::token_expired},
    {R"({"iss":"idp","sub":"ann","aud":"chat","exp":1800000060,)"
     R"("nbf":1800000061})",
     errc::bad_token},
    {R"({"iss":"idp","sub":"ann","aud":"chat","exp":1800000060,)"
     R"("nbf":1800000060})",
     errc::none},
  };
  for (const auto& [claims, code] : rows) {
    CAPTURE(claims);
    token_text token;
    token.claims = claims;
    CHECK(verify_token(who, token) == code);
  }
}

TEST_CASE("another claim can name the user, and the audience is optional") {
  auto who = with({{"", signature_kind::hs256, shared}});
  who.user_claim = "preferred_username";
  who.audience.clear();
  token_text token;
  token.claims = R"({"iss":"idp","preferred_username":"bob","exp":1800000060})";
  claims out;
  token_rejection why;
  REQUIRE(verify_external({who}, token.make(), now, out, why) == errc::none);
  CHECK(out.user == user_id{"bob"});
}

TEST_CASE("an issuer with public keys needs an audience, or `none`") {
  auto who = with({{"", signature_kind::es256, ec().pem(false)}});
  auto without_aud = signed_by(ec(), JWT_ALG_ES256);
  without_aud.claims = R"({"iss":"idp","sub":"bob","exp":1800000060})";
  who.audience.clear();
  CHECK(verify_token(who, without_aud) == errc::bad_token);
  who.requires_audience = false;
  CHECK(verify_token(who, without_aud) == errc::none);
  who.requires_audience = true;
  who.audience = "none";
  CHECK(verify_token(who, without_aud) == errc::none);
  CHECK(verify_token(who, signed_by(ec(), JWT_ALG_ES256)) == errc::bad_token);
}

TEST_CASE("a token's mark ends with its key, or with its issuer's rules") {
  const issuer_key used{"", signature_kind::hs256, shared};
  const issuer_key other{"", signature_kind::hs256, std::string(32, 'o')};
  auto who = with({other, used});
  who.jwks_url = "https://id.example/keys";
  claims out;
  token_rejection why;
  REQUIRE(verify_external({who}, token_text{}.make(), now, out, why)
          == errc::none);
  issuer_registry issuers;
  issuers.set({who});
  CHECK_FALSE(issuers.set_keys(who.jwks_url, {used, other}));
  CHECK(issuers.set_keys(who.jwks_url, {used}));
  CHECK(issuers.has_mark(out.issuer_mark));
  CHECK(issuers.set_keys(who.jwks_url, {other}));
  CHECK_FALSE(issuers.has_mark(out.issuer_mark));
  issuers.set_keys(who.jwks_url, {used});
  who.rules.group = "chat";
  issuers.set({who});
  CHECK_FALSE(issuers.has_mark(out.issuer_mark));
}

TEST_CASE("a token with critical headers is refused") {
  token_text token;
  token.critical = R"({"crit":["b64"]})";
  CHECK(verify_token(with({{"", signature_kind::hs256, shared}}), token)
        == errc::bad_token);
}

TEST_CASE("the key id selects the key") {
  const std::string other(32, 'o');
  const auto who = with({{"a", signature_kind::hs256, other},
                         {"b", signature_kind::hs256, shared}});
  token_text token;
  CHECK(verify_token(who, token) == errc::none);
  token.kid = "b";
  CHECK(verify_token(who, token) == errc::none);
  token.kid = "a";
  CHECK(verify_token(who, token) == errc::bad_token);
}

TEST_CASE("internal and external tokens are verified by their own rules") {
  const auto registry = std::make_shared<issuer_registry>();
  token_authority authority{std::string(32, 'k'), registry};
  claims out;
  const auto theirs = token_text{}.make();
  CHECK(authority.verify(theirs, now, out) == errc::bad_token);
  registry->set({with({{"", signature_kind::hs256, shared}})});
  CHECK(authority.verify(theirs, now, out) == errc::none);
  CHECK(out.token.issuer == issuer_hash("idp"));
  const auto ours = authority.issue({user_id{"bob"}, now + 1000}, now);
  CHECK(authority.verify(ours, now, out) == errc::none);
  CHECK(out.token.issuer == 0);
  CHECK(authority.verify(ours, now + 1000, out) == errc::token_expired);
  // Only this cluster can issue operator tokens.
  token_text admin;
  admin.claims
    = R"({"iss":"idp","role":"admin","aud":"chat","exp":1800000060})";
  CHECK(authority.verify_admin(admin.make(), now) == errc::bad_token);
  admin.claims = R"({"iss":"caucus","sub":"ann","exp":1800000060})";
  CHECK(authority.verify(admin.make(), now, out) == errc::bad_token);
}

TEST_CASE("an error names the invalid claim and the option it violates") {
  const auto who = with({{"", signature_kind::hs256, shared}});
  const auto rejection = [&who](const token_text& token) {
    claims ignored;
    token_rejection why;
    CHECK(verify_external({who}, token.make(), now, ignored, why)
          != errc::none);
    CHECK_FALSE(why.why.empty());
    CHECK(why.why.find("eve") == std::string::npos);
    return why.fault;
  };
  const std::pair<const char*, token_fault> rows[]{
    {R"({"iss":"eve","sub":"ann","aud":"chat","exp":1800000060})",
     token_fault::issuer},
    {R"({"iss":"caucus","sub":"ann","exp":1800000060})",
     token_fault::signature},
    {R"({"iss":"idp","sub":"ann","aud":"eve","exp":1800000060})",
     token_fault::audience},
    {R"({"iss":"idp","sub":"eve E","aud":"chat","exp":1800000060})",
     token_fault::user},
    {R"({"iss":"idp","sub":"ann","aud":"chat","exp":1})", token_fault::expired},
    {R"({"iss":"idp","sub":"ann","aud":"chat","exp":1800000090,)"
     R"("nbf":1800000080})",
     token_fault::not_before},
  };
  for (const auto& [claims, fault] : rows) {
    CAPTURE(claims);
    token_text token;
    token.claims = claims;
    CHECK(rejection(token) == fault);
  }
  token_text forged;
  forged.key = std::string(32, 'x');
  CHECK(rejection(forged) == token_fault::signature);
  CHECK(rejection(signed_by(ec(), JWT_ALG_ES256)) == token_fault::signature);
}

} // namespace issuer_test
