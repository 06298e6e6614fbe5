// External JWT issuers: parses their options and keys, and verifies their
// tokens.
#include "auth/issuer.hpp"

#include "auth/jwt.hpp"
#include "auth/oidc/options.hpp"
#include "model/limits.hpp"
#include "support/encoding/base64.hpp"
#include "support/freed_by.hpp"
#include "support/invariant.hpp"
#include "support/parsed_url.hpp"

#include <nlohmann/json.hpp>
#include <openssl/core_names.h>
#include <openssl/err.h>
#include <openssl/evp.h>
#include <openssl/params.h>
#include <openssl/pem.h>

#include <algorithm>
#include <bit>
#include <cstdlib>
#include <iterator>
#include <jwt.h>
#include <optional>
#include <span>
#include <utility>

namespace caucus::auth {

namespace {

std::optional<signature_kind> kind_named(const char* algorithm) {
  constexpr std::string_view names[]{"HS256", "RS256", "ES256"}; // enum order
  const auto* found
    = std::find(std::begin(names), std::end(names),
                std::string_view{algorithm == nullptr ? "" : algorithm});
  return found == std::end(names)
           ? std::nullopt // includes the algorithm `none`
           : std::optional{static_cast<signature_kind>(found - names)};
}

using json_of_token = char* (*)(jwt_t*, const char*);

/// Returns a claim or header as JSON, or null if it is absent. If `name` is
/// null, returns all fields.
nlohmann::json json_in(json_of_token read, const jwt_ptr& token,
                       const char* name) {
  const std::unique_ptr<char, decltype(&std::free)> text{
    read(token.get(), name), &std::free};
  return text ? nlohmann::json::parse(text.get(), nullptr, false)
              : nlohmann::json{};
}

/// The `audience` of an issuer whose tokens have no `aud`.
constexpr std::string_view no_audience = "none";

/// Fingerprints everything in the settings that has let a token in.
std::uint64_t mark_of(const issuer& who, const issuer_key& key) {
  auto text = who.name + '\n' + who.audience + '\n' + who.user_claim + '\n'
              + who.rules.to_text() + '\n' + key.bytes;
  if (who.lacks_audience() && who.requires_audience)
    text += "\nclosed";
  if (who.sso)
    text += '\n' + who.sso->client_id + '\n' + who.sso->admin_claim + '\n'
            + who.sso->admin_value;
  return stable_hash(text) | 1;
}

struct opened_token {
  jwt_ptr token{}; // null if the token was rejected
  const issuer* who = nullptr;
  const issuer_key* key = nullptr;
};

/// Without an `audience`, any `aud` names another recipient (RFC 7519, 4.1.3).
bool is_for(const jwt_ptr& token, const std::string& audience) {
  const auto found = json_in(&jwt_get_grants_json, token, "aud");
  if (audience.empty() || audience == no_audience)
    return found.is_null();
  return found == audience
         || (found.is_array()
             && std::find(found.begin(), found.end(), audience) != found.end());
}

/// Opens the token if one of the issuer's keys has signed it.
opened_token open_with(const issuer& who, std::string_view token,
                       const jwt_ptr& unchecked, token_rejection& rejection) {
  rejection = {token_fault::signature,
               "no key of issuer " + who.name
                 + " matches the token's `alg` and `kid`; check that the "
                   "issuer's keys are up to date"};
  // Read the header directly: libjwt reports no algorithm for unverified
  // tokens.
  const auto kind = kind_named(jwt_get_header(unchecked.get(), "alg"));
  const char* header = jwt_get_header(unchecked.get(), "kid");
  const std::string id = header == nullptr ? "" : header;
  for (const auto& key : who.keys) {
    if (kind != key.kind || (!id.empty() && !key.id.empty() && id != key.id))
      continue;
    auto found = decode_jwt(token, key.bytes, token.size());
    if (found && kind_named(jwt_alg_str(jwt_get_alg(found.get()))) == key.kind)
      return {std::move(found), &who, &key};
    rejection.why = "the key of issuer " + who.name
                    + " does not match the token's signature";
  }
  if (kind && kind != signature_kind::hs256) // a JWKS URL has only public keys
    rejection.jwks_url = who.jwks_url;
  return {};
}

/// Converts a time claim from (possibly fractional) seconds to milliseconds
/// (RFC 7519, section 2). Returns 0 if the claim is absent.
unix_ms time_in(const jwt_ptr& token, const char* claim) {
  const auto value = json_in(&jwt_get_grants_json, token, claim);
  constexpr double latest = 253402300799; // the end of the year 9999
  const auto seconds = value.is_number() ? value.get<double>() : 0.0;
  return static_cast<unix_ms>(std::clamp(seconds, 0.0, latest) * 1000);
}

/// Validates `aud`, `nbf`, `iat` and `exp`. The returned `why` is empty on
/// success.
token_rejection rejection_of_signed(const jwt_ptr& token, const issuer& who,
                                    unix_ms now) {
  const auto its_token = "a token from " + who.name;
  const auto& audience
    = who.audience.empty() && who.sso ? who.sso->client_id : who.audience;
  if (who.lacks_audience() && who.requires_audience)
    return {token_fault::audience,
            "jwt-issuer " + who.name
              + " has no audience=; if its tokens have no `aud`, and only "
                "this application receives them, set audience=none"};
  if (!is_for(token, audience))
    return {token_fault::audience,
            its_token
              + (audience.empty() || audience == no_audience
                   ? " has an `aud`, but jwt-issuer has no audience="
                   : " does not have the audience " + audience)};
  if (time_in(token, "nbf") > now + in_ms(limits::jwt_clock_skew))
    return {token_fault::not_before,
            its_token + " is not valid yet (`nbf`); check for clock skew"};
  // A token with a future `iat` would survive revocation, which covers only the
  // tokens issued up to that moment.
  if (time_in(token, "iat") > now + in_ms(limits::jwt_clock_skew))
    return {token_fault::not_before, its_token + " has an `iat` in the future"};
  if (time_in(token, "exp") <= now)
    return {token_fault::expired, its_token + " has expired, or has no `exp`"};
  return {};
}

/// Verifies an external token, except for its user claim.
opened_token open_external(std::span<const issuer> issuers,
                           std::string_view token, std::size_t bytes_max,
                           unix_ms now, token_rejection& rejection) {
  const auto reject = [&rejection](token_fault fault, std::string why) {
    rejection = {fault, std::move(why)};
    return opened_token{};
  };
  const auto unchecked = decode_jwt(token, {}, bytes_max);
  if (!unchecked)
    return reject(token_fault::malformed, "the token is not a JWT");
  if (const auto typed = check_claim_types(unchecked); !typed)
    return reject(token_fault::malformed, "the token's `" + typed.error()
                                            + "` claim has the wrong type");
  const auto name = text_in(unchecked, "iss");
  if (name == own_issuer)
    return reject(
      token_fault::signature,
      "the token was not signed with this cluster's signing key (token.key)");
  const auto who = std::ranges::find(issuers, name, &issuer::name);
  if (who == issuers.end())
    return reject(token_fault::issuer,
                  "no --jwt-issuer matches the token's `iss`");
  // `crit` lists mandatory extensions, and we support none (RFC 7515, 4.1.11).
  if (!json_in(&jwt_get_headers_json, unchecked, "crit").is_null())
    return reject(token_fault::malformed,
                  "the token has an unsupported `crit` header");
  auto found = open_with(*who, token, unchecked, rejection);
  if (!found.token)
    return {};
  rejection = rejection_of_signed(found.token, *who, now);
  return rejection.why.empty() ? std::move(found) : opened_token{};
}

/// A shared secret must be at least as long as an HS256 signature (RFC 7518,
/// section 3.2).
constexpr std::size_t secret_bytes_min = 32;
constexpr int rsa_bits_min = 2048;

using pkey_ptr = std::unique_ptr<EVP_PKEY, freed_by<&EVP_PKEY_free>>;
using bio_ptr = std::unique_ptr<BIO, freed_by<&BIO_free>>;
using context_ptr = std::unique_ptr<EVP_PKEY_CTX, freed_by<&EVP_PKEY_CTX_free>>;

/// Returns the key's signature algorithm, or nothing if the key is unsupported.
std::optional<signature_kind> kind_of(const EVP_PKEY* key) {
  char curve[32] = {};
  if (EVP_PKEY_is_a(key, "RSA") == 1 && EVP_PKEY_get_bits(key) >= rsa_bits_min)
    return signature_kind::rs256;
  if (EVP_PKEY_is_a(key, "EC") == 1
      && EVP_PKEY_get_group_name(key, curve, sizeof(curve), nullptr) == 1
      && std::string_view{curve} == "prime256v1")
    return signature_kind::es256;
  return std::nullopt;
}

/// Converts the key to PEM, because libjwt accepts no other form.
std::string pem_of(EVP_PKEY* key) {
  const bio_ptr out{BIO_new(BIO_s_mem())};
  if (!out || PEM_write_bio_PUBKEY(out.get(), key) != 1)
    return {};
  char* bytes = nullptr;
  const auto size = BIO_get_mem_data(out.get(), &bytes);
  return {bytes, static_cast<std::size_t>(size)};
}

std::optional<issuer_key> key_of(EVP_PKEY* key, std::string id) {
  const auto kind = key == nullptr ? std::nullopt : kind_of(key);
  auto pem = kind ? pem_of(key) : std::string{};
  ERR_clear_error(); // other code on this thread would see the errors
  if (pem.empty())
    return std::nullopt;
  return issuer_key{std::move(id), *kind, std::move(pem)};
}

// -- parsing one JSON Web Key (RFC 7518, section 6) ---------------------------

std::string member(const nlohmann::json& of, const char* name) {
  const auto found = of.find(name);
  return found != of.end() && found->is_string() ? found->get<std::string>()
                                                 : std::string{};
}

pkey_ptr make_key(const char* type, OSSL_PARAM* parts) {
  const context_ptr context{EVP_PKEY_CTX_new_from_name(nullptr, type, nullptr)};
  EVP_PKEY* key = nullptr;
  if (!context || EVP_PKEY_fromdata_init(context.get()) != 1
      || EVP_PKEY_fromdata(context.get(), &key, EVP_PKEY_PUBLIC_KEY, parts)
           != 1)
    return nullptr;
  return pkey_ptr{key};
}

pkey_ptr rsa_key(const nlohmann::json& jwk) {
  auto n = from_base64url(member(jwk, "n")).value_or("");
  auto e = from_base64url(member(jwk, "e")).value_or("");
  const auto number = [](const char* name, std::string& bytes) {
    if constexpr (std::endian::native == std::endian::little)
      std::reverse(bytes.begin(), bytes.end());
    return OSSL_PARAM_construct_BN(
      name, reinterpret_cast<unsigned char*>(bytes.data()), bytes.size());
  };
  OSSL_PARAM parts[]{number(OSSL_PKEY_PARAM_RSA_N, n),
                     number(OSSL_PKEY_PARAM_RSA_E, e),
                     OSSL_PARAM_construct_end()};
  return make_key("RSA", parts);
}

pkey_ptr ec_key(const nlohmann::json& jwk) {
  constexpr std::size_t coordinate_bytes = 32;
  const auto x = from_base64url(member(jwk, "x")).value_or("");
  const auto y = from_base64url(member(jwk, "y")).value_or("");
  if (member(jwk, "crv") != "P-256" || x.size() != coordinate_bytes
      || y.size() != coordinate_bytes)
    return nullptr;
  auto point = '\x04' + x + y; // uncompressed (SEC 1, section 2.3.3)
  char curve[] = "prime256v1";
  OSSL_PARAM parts[]{
    OSSL_PARAM_construct_utf8_string(OSSL_PKEY_PARAM_GROUP_NAME, curve, 0),
    OSSL_PARAM_construct_octet_string(OSSL_PKEY_PARAM_PUB_KEY, point.data(),
                                      point.size()),
    OSSL_PARAM_construct_end()};
  return make_key("EC", parts);
}

std::optional<issuer_key> read_jwk(const nlohmann::json& jwk) {
  if (!jwk.is_object())
    return std::nullopt;
  const auto type = member(jwk, "kty");
  const auto use = member(jwk, "use");
  const auto algorithm = member(jwk, "alg");
  const auto fits = [&](const char* name) {
    return (use.empty() || use == "sig")
           && (algorithm.empty() || algorithm == name);
  };
  auto id = member(jwk, "kid");
  if (type == "RSA" && fits("RS256"))
    return key_of(rsa_key(jwk).get(), std::move(id));
  if (type == "EC" && fits("ES256"))
    return key_of(ec_key(jwk).get(), std::move(id));
  if (type != "oct" || !fits("HS256"))
    return std::nullopt;
  auto secret = from_base64url(member(jwk, "k")).value_or("");
  if (secret.size() < secret_bytes_min)
    return std::nullopt;
  return issuer_key{std::move(id), signature_kind::hs256, std::move(secret)};
}

// -- key files ----------------------------------------------------------------

// The functions below parse a key file into `keys`. They return an error
// message, or an empty string on success.

expected<void> read_public(const std::string& text,
                           std::vector<issuer_key>& keys) {
  const bio_ptr in{BIO_new_mem_buf(text.data(), static_cast<int>(text.size()))};
  // Without this callback, OpenSSL could prompt for a passphrase.
  const auto never = [](char*, int, int, void*) { return -1; };
  const pkey_ptr key{PEM_read_bio_PUBKEY(in.get(), nullptr, never, nullptr)};
  auto made = key_of(key.get(), {});
  if (!made)
    return unexpected{
      "is not an RSA (at least 2048 bits) or EC P-256 public key"};
  keys.push_back(std::move(*made));
  return {};
}

expected<void> read_set(const std::string& text,
                        std::vector<issuer_key>& keys) {
  keys = read_jwks(text);
  if (keys.empty())
    return unexpected{"is not a JWK set with a key for RS256, ES256 or HS256"};
  if (keys.size() > limits::jwt_keys_max)
    return unexpected{"has too many keys"};
  return {};
}

expected<void> read_secret(std::string text, bool base64,
                           std::vector<issuer_key>& keys) {
  // A public key used as an HMAC secret would let anyone forge tokens.
  if (text.starts_with("-----BEGIN"))
    return unexpected{"is a PEM key, not a shared secret"};
  if (text.ends_with('\n'))
    text.pop_back();
  if (base64) { // base64 tools wrap long lines
    std::erase_if(text, [](char c) {
      return c == '\n' || c == '\r' || c == ' ' || c == '\t';
    });
    text = from_base64(text).value_or("");
  }
  if (text.size() < secret_bytes_min)
    return unexpected{"must contain a secret of at least 32 bytes"};
  keys.push_back({{}, signature_kind::hs256, std::move(text)});
  return {};
}

expected<void> read_keys(const issuer_options& options, const std::string& text,
                         std::vector<issuer_key>& keys) {
  if (!options.key.empty())
    return read_public(text, keys);
  return !options.jwks.empty()
           ? read_set(text, keys)
           : read_secret(text, !options.secret64.empty(), keys);
}

} // namespace

bool issuer::lacks_audience() const {
  const auto is_public
    = [](const issuer_key& key) { return key.kind != signature_kind::hs256; };
  return audience.empty() && !sso
         && (!jwks_url.empty() || std::ranges::any_of(keys, is_public));
}

// -- tokens -------------------------------------------------------------------

/// The expected types come from section 4.1 of RFC 7519 and of RFC 7515.
expected<void> check_claim_types(const jwt_ptr& token) {
  const auto is_text = [](const nlohmann::json& x) { return x.is_string(); };
  const auto claims = json_in(&jwt_get_grants_json, token, nullptr);
  for (const auto* name : {"exp", "nbf", "iat"})
    if (claims.contains(name) && !claims[name].is_number())
      return unexpected{name};
  for (const auto* name : {"iss", "sub", "jti"})
    if (claims.contains(name) && !is_text(claims[name]))
      return unexpected{name};
  if (const auto aud = claims.find("aud");
      aud != claims.end() && !is_text(*aud)
      && !(aud->is_array() && std::all_of(aud->begin(), aud->end(), is_text)))
    return unexpected{"aud"};
  const auto header = json_in(&jwt_get_headers_json, token, nullptr);
  if (header.contains("kid") && !is_text(header["kid"]))
    return unexpected{"kid"};
  return {};
}

errc verify_external(const std::vector<issuer>& issuers, std::string_view token,
                     unix_ms now, claims& out, token_rejection& rejection) {
  const auto [found, who, key]
    = open_external(issuers, token, limits::token_bytes_max, now, rejection);
  if (!found)
    return rejection.fault == token_fault::expired ? errc::token_expired
                                                   : errc::bad_token;
  const auto user = text_in(found, who->user_claim.c_str());
  if (!valid_user_id(user)) {
    rejection = {token_fault::user,
                 '`' + who->user_claim + "` in a token from " + who->name
                   + " is missing or is not a valid user id: "
                     "1 to 64 letters, digits and ._@|+=~-"};
    return errc::bad_token;
  }
  const claim_set fields{json_in(&jwt_get_grants_json, found, nullptr).dump()};
  auto allowed = check_claims(who->rules, fields);
  if (allowed && who->user_claim == "email")
    allowed = check_email_verified(who->rules, fields, who->user_claim);
  if (!allowed) {
    rejection = {token_fault::user,
                 "a token from " + who->name + ": " + allowed.error()};
    return errc::bad_token;
  }
  out = {user_id{user},
         time_in(found, "exp"),
         {hash_of(token), 0, time_in(found, "iat"), issuer_hash(who->name)}};
  out.issuer = who->name;
  out.issuer_mark = mark_of(*who, *key);
  out.subject = fields.text("sub");
  out.may_create_account = who->may_create_accounts();
  out.may_claim_account = who->may_claim_accounts();
  out.demotes
    = who->sso && !who->sso->admin_value.empty()
      && !fields.has_value(who->sso->admin_claim, who->sso->admin_value);
  return errc::none;
}

expected<std::string, token_rejection>
verified_claims(const issuer& who, std::string_view token, unix_ms now) {
  token_rejection rejection;
  const auto found
    = open_external({&who, 1}, token, token.size(), now, rejection).token;
  if (!found)
    return unexpected{std::move(rejection)};
  return json_in(&jwt_get_grants_json, found, nullptr).dump();
}

// -- keys ---------------------------------------------------------------------

std::vector<issuer_key> read_jwks(std::string_view text) {
  std::vector<issuer_key> out;
  const auto set = nlohmann::json::parse(text, nullptr, false);
  const auto keys = set.is_object() ? set.find("keys") : set.end();
  if (!set.is_object() || keys == set.end() || !keys->is_array())
    return out;
  for (const auto& one : *keys)
    if (auto key = read_jwk(one))
      out.push_back(std::move(*key));
  return out;
}

expected<issuer> load_issuer(const issuer_options& options,
                             const std::string& file) {
  issuer out{options.issuer, options.audience, options.user_claim, {},
             options.rules,  options.jwks_url};
  if (!out.jwks_url.empty())
    return out;
  if (const auto loaded = read_keys(options, file, out.keys); !loaded)
    return unexpected{"the key file for " + options.issuer + ' '
                      + loaded.error()};
  return out;
}

// -- the registry -------------------------------------------------------------

void issuer_registry::set(std::vector<issuer> issuers) {
  std::lock_guard guard{mutex_};
  for (auto& next : issuers)
    for (const auto& old : *issuers_)
      if (!next.jwks_url.empty() && next.jwks_url == old.jwks_url)
        next.keys = old.keys;
  issuers_ = std::make_shared<const std::vector<issuer>>(std::move(issuers));
}

bool issuer_registry::set_keys(const std::string& jwks_url,
                               const std::vector<issuer_key>& keys) {
  check_invariant(!jwks_url.empty(), "fetched keys never replace a key file");
  std::lock_guard guard{mutex_};
  auto issuers = *issuers_;
  bool has_removed = false;
  for (auto& one : issuers)
    if (one.jwks_url == jwks_url)
      for (const auto& old : std::exchange(one.keys, keys))
        has_removed
          |= std::ranges::count(keys, old.bytes, &issuer_key::bytes) == 0;
  issuers_ = std::make_shared<const std::vector<issuer>>(std::move(issuers));
  return has_removed;
}

bool issuer_registry::has_mark(std::uint64_t mark) const {
  const auto issuers = get();
  for (const auto& one : *issuers)
    for (const auto& key : one.keys)
      if (mark_of(one, key) == mark)
        return true;
  return false;
}

std::set<std::string> issuer_registry::jwks_urls() const {
  std::lock_guard guard{mutex_};
  std::set<std::string> urls;
  for (const auto& one : *issuers_)
    if (!one.jwks_url.empty())
      urls.insert(one.jwks_url);
  return urls;
}

// -- the option --jwt-issuer --------------------------------------------------

expected<issuer_options> parse_issuer(std::string_view text) {
  issuer_options to;
  const auto parsed = read_option_fields(text,
                                         {{"issuer", &to.issuer},
                                          {"audience", &to.audience},
                                          {"user", &to.user_claim},
                                          {"key", &to.key},
                                          {"jwks", &to.jwks},
                                          {"jwks_url", &to.jwks_url},
                                          {"secret", &to.secret},
                                          {"secret64", &to.secret64}},
                                         to.rules);
  if (!parsed)
    return unexpected{parsed.error()};
  const auto sources = !to.key.empty() + !to.jwks.empty() + !to.secret.empty()
                       + !to.secret64.empty() + !to.jwks_url.empty();
  if (to.issuer.empty() || to.issuer == own_issuer)
    return unexpected{
      "requires issuer=, which must match the tokens' `iss` claim "
      "and must not be caucus"};
  if (sources != 1)
    return unexpected{"requires either jwks_url= or exactly one key file: "
                      "key=, jwks=, secret= or secret64="};
  // Credentials in the URL would leak into logs and the settings list.
  if (const auto& url = to.jwks_url;
      !url.empty()
      && (!oidc::is_secure_url(url) || parse_url(url)->has_credentials))
    return unexpected{"jwks_url= must be a valid URL without credentials, with "
                      "https:// unless it is on loopback"};
  return to;
}

} // namespace caucus::auth
