// Tests the options and keys of external JWT issuers.
#include "tests/auth/issuer_rig.hpp"

#include <algorithm>
#include <sodium.h>

namespace issuer_keys_test {

using namespace caucus;
using namespace caucus::auth;
using namespace caucus::auth::test;

namespace {

std::string base64url(std::string_view bytes) {
  std::string out(sodium_base64_encoded_len(
                    bytes.size(), sodium_base64_VARIANT_URLSAFE_NO_PADDING),
                  '\0');
  sodium_bin2base64(out.data(), out.size(),
                    reinterpret_cast<const unsigned char*>(bytes.data()),
                    bytes.size(), sodium_base64_VARIANT_URLSAFE_NO_PADDING);
  out.pop_back(); // the terminating NUL
  return out;
}

std::string number_in(const key_pair& pair, const char* name) {
  BIGNUM* raw = nullptr;
  REQUIRE(EVP_PKEY_get_bn_param(pair.key.get(), name, &raw) == 1);
  const std::unique_ptr<BIGNUM, decltype(&BN_free)> number{raw, &BN_free};
  const auto size = std::max(BN_num_bytes(raw), 32); // EC keeps leading zeros
  std::string bytes(static_cast<std::size_t>(size), '\0');
  if (name[0] == 'e' || name[0] == 'n') {
    bytes.resize(static_cast<std::size_t>(BN_num_bytes(raw)));
    BN_bn2bin(raw, reinterpret_cast<unsigned char*>(bytes.data()));
  } else {
    BN_bn2binpad(raw, reinterpret_cast<unsigned char*>(bytes.data()), size);
  }
  return base64url(bytes);
}

std::string rsa_jwk(const std::string& more) {
  return R"({"kty":"RSA","n":")" + number_in(rsa(), "n") + R"(","e":")"
         + number_in(rsa(), "e") + "\"" + more + "}";
}

std::string ec_jwk(const std::string& more) {
  return R"({"kty":"EC","crv":"P-256","x":")" + number_in(ec(), "qx")
         + R"(","y":")" + number_in(ec(), "qy") + "\"" + more + "}";
}

std::string set_of(const std::string& keys) {
  return R"({"keys":[)" + keys + "]}";
}

caucus::expected<issuer> load(const std::string& field,
                              const std::string& bytes) {
  return load_issuer(parse_issuer("issuer=idp," + field + "=f").value(), bytes);
}

} // namespace

TEST_CASE("the usable keys of a JWK set are loaded") {
  const auto keys = read_jwks(
    set_of(rsa_jwk(R"(,"kid":"r","alg":"RS256","use":"sig")") + ","
           + ec_jwk(R"(,"kid":"e")") + R"(,{"kty":"oct","kid":"o","k":")"
           + base64url(shared) + R"("},)" + rsa_jwk(R"(,"use":"enc")") + ","
           + rsa_jwk(R"(,"alg":"RS512")") + R"(,{"kty":"oct","k":"c2hvcnQ"},)"
           + R"({"kty":"OKP"},{"kty":"EC","crv":"P-256","x":"AA","y":"AA"},)"
           + R"({"kty":"RSA","n":5,"e":"!"},7)"));
  REQUIRE(keys.size() == 3);
  CHECK(keys[0].id == "r");
  CHECK(keys[0].kind == signature_kind::rs256);
  CHECK(keys[1].kind == signature_kind::es256);
  CHECK(keys[2].kind == signature_kind::hs256);
  const auto who = with(keys);
  CHECK(verify_token(who, signed_by(rsa(), JWT_ALG_RS256)) == errc::none);
  CHECK(verify_token(who, signed_by(ec(), JWT_ALG_ES256)) == errc::none);
  CHECK(verify_token(who, token_text{}) == errc::none);
}

TEST_CASE("text that is not a JWK set gives no key") {
  for (const auto* text :
       {"", "{", "[]", "{}", R"({"keys":{}})", R"({"keys":[]})",
        R"({"keys":[{"kty":"EC","crv":"P-256","x":"","y":""}]})"})
    CHECK(read_jwks(text).empty());
}

TEST_CASE("the options of an issuer are parsed") {
  const auto good = parse_issuer(
    "issuer=https://id.example/a?b=c,audience=chat,user=email,jwks=/x/y.json");
  REQUIRE(good.has_value());
  CHECK(good->issuer == "https://id.example/a?b=c");
  CHECK(good->audience == "chat");
  CHECK(good->user_claim == "email");
  CHECK(good->jwks == "/x/y.json");
  CHECK(parse_issuer("key=k,issuer=a")->user_claim == "sub");
  for (const auto* bad :
       {"", "issuer=a", "key=k", "issuer=a,key=k,jwks=j", "issuer=,key=k",
        "issuer=caucus,key=k", "issuer=a,key=k,kez=l",
        "issuer=a,key=k,issuer=b", "issuer=a,key", ","})
    CHECK_FALSE(parse_issuer(bad).has_value());
}

TEST_CASE("keys are read from each kind of file") {
  CHECK(load("key", rsa().pem(false))->keys.at(0).kind
        == signature_kind::rs256);
  CHECK(load("jwks", set_of(ec_jwk("")))->keys.at(0).kind
        == signature_kind::es256);
  CHECK(load("secret", shared + "\n")->keys.at(0).bytes == shared);
  const auto found
    = load("secret64", "c3Nzc3Nzc3Nzc3Nzc3Nzc3Nzc3Nzc3Nzc3Nzc3Nzc3M=\n");
  CHECK(found->keys.at(0).bytes == shared);
}

TEST_CASE("unsafe and unusable keys are refused") {
  const key_pair small{EVP_RSA_gen(1024)};
  const key_pair curve{EVP_EC_gen("P-384")};
  for (const auto& found :
       {load("key", ""), load("key", "no key"), load("key", small.pem(false)),
        load("key", curve.pem(false)), load("jwks", "{}"),
        load("secret", rsa().pem(false)), load("secret", "short"),
        load("secret64", "!!!!")}) {
    CAPTURE(found.error());
    CHECK_FALSE(found.has_value());
    CHECK(found.error().find('\n') == std::string::npos);
  }
}

} // namespace issuer_keys_test
