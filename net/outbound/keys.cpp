// Signing and encryption, implemented with OpenSSL.
#include "net/outbound/keys.hpp"

#include "support/encoding/base64.hpp"
#include "support/freed_by.hpp"

#include <openssl/bn.h>
#include <openssl/core_names.h>
#include <openssl/ecdsa.h>
#include <openssl/evp.h>
#include <openssl/hmac.h>
#include <openssl/pem.h>
#include <openssl/rand.h>

#include <stdexcept>
#include <utility>

namespace caucus::outbound {

namespace {

constexpr std::size_t scalar_bytes = 32;
constexpr std::size_t point_bytes = 65;

template <class T, auto Free>
using owned = std::unique_ptr<T, freed_by<Free>>;

using pkey_ptr = owned<EVP_PKEY, EVP_PKEY_free>;
using context_ptr = owned<EVP_PKEY_CTX, EVP_PKEY_CTX_free>;

/// Throws if an OpenSSL call failed: out of memory, or an unsupported
/// algorithm.
void need(bool ok) {
  if (!ok)
    throw std::runtime_error{"an OpenSSL call failed"};
}

const unsigned char* bytes_of(std::string_view text) {
  return reinterpret_cast<const unsigned char*>(text.data());
}

unsigned char* bytes_of(std::string& text) {
  return reinterpret_cast<unsigned char*>(text.data());
}

EVP_PKEY* raw(const std::shared_ptr<void>& key) {
  return static_cast<EVP_PKEY*>(key.get());
}

/// Converts a DER-encoded ECDSA signature to the JWT format: r followed by s.
std::string to_raw(const std::string& der) {
  constexpr int half_bytes = 32;
  const auto* at = bytes_of(std::string_view{der});
  const owned<ECDSA_SIG, ECDSA_SIG_free> both{
    d2i_ECDSA_SIG(nullptr, &at, static_cast<long>(der.size()))};
  need(both != nullptr);
  std::string out(2 * half_bytes, '\0');
  need(BN_bn2binpad(ECDSA_SIG_get0_r(both.get()), bytes_of(out), half_bytes)
         == half_bytes
       && BN_bn2binpad(ECDSA_SIG_get0_s(both.get()), bytes_of(out) + half_bytes,
                       half_bytes)
            == half_bytes);
  return out;
}

} // namespace

std::string hmac_sha256(std::string_view key, std::string_view text) {
  std::string out(EVP_MAX_MD_SIZE, '\0');
  unsigned size = 0;
  need(HMAC(EVP_sha256(), key.data(), static_cast<int>(key.size()),
            bytes_of(text), text.size(), bytes_of(out), &size)
       != nullptr);
  out.resize(size);
  return out;
}

std::string aes128gcm(std::string_view key, std::string_view nonce,
                      std::string_view text) {
  constexpr std::size_t tag_bytes = 16;
  const owned<EVP_CIPHER_CTX, EVP_CIPHER_CTX_free> context{
    EVP_CIPHER_CTX_new()};
  std::string out(text.size() + tag_bytes, '\0');
  auto* to = bytes_of(out);
  int size = 0;
  need(context
       && EVP_EncryptInit_ex(context.get(), EVP_aes_128_gcm(), nullptr,
                             bytes_of(key), bytes_of(nonce))
            == 1
       && EVP_EncryptUpdate(context.get(), to, &size, bytes_of(text),
                            static_cast<int>(text.size()))
            == 1
       && EVP_EncryptFinal_ex(context.get(), to + size, &size) == 1
       && EVP_CIPHER_CTX_ctrl(context.get(), EVP_CTRL_GCM_GET_TAG, tag_bytes,
                              to + text.size())
            == 1);
  return out;
}

std::string random_bytes(std::size_t count) {
  std::string out(count, '\0');
  need(RAND_bytes(bytes_of(out), static_cast<int>(count)) == 1);
  return out;
}

std::optional<signing_key> signing_key::read(std::string_view pem) {
  const owned<BIO, BIO_free> from{
    BIO_new_mem_buf(pem.data(), static_cast<int>(pem.size()))};
  need(from != nullptr);
  // This callback stops OpenSSL from prompting for a passphrase.
  const auto none = [](char*, int, int, void*) { return -1; };
  std::shared_ptr<EVP_PKEY> key{
    PEM_read_bio_PrivateKey(from.get(), nullptr, none, nullptr), EVP_PKEY_free};
  constexpr int curve_bits = 256;
  signing_key result;
  if (key && EVP_PKEY_is_a(key.get(), "RSA") == 1)
    result.name_ = "RS256";
  else if (key && EVP_PKEY_is_a(key.get(), "EC") == 1
           && EVP_PKEY_get_bits(key.get()) == curve_bits)
    result.name_ = "ES256";
  else
    return std::nullopt;
  result.key_ = std::move(key);
  return result;
}

std::string signing_key::sign(std::string_view text) const {
  const owned<EVP_MD_CTX, EVP_MD_CTX_free> context{EVP_MD_CTX_new()};
  const auto* in = bytes_of(text);
  std::size_t size = 0;
  need(context
       && EVP_DigestSignInit(context.get(), nullptr, EVP_sha256(), nullptr,
                             raw(key_))
            == 1
       && EVP_DigestSign(context.get(), nullptr, &size, in, text.size()) == 1);
  std::string out(size, '\0');
  need(EVP_DigestSign(context.get(), bytes_of(out), &size, in, text.size())
       == 1);
  out.resize(size);
  return name_ == "ES256" ? to_raw(out) : out;
}

curve_key::curve_key(std::shared_ptr<void> key) : point_(point_bytes, '\0') {
  key_ = std::move(key);
  name_ = "ES256";
  need(EVP_PKEY_get_octet_string_param(raw(key_),
                                       OSSL_PKEY_PARAM_ENCODED_PUBLIC_KEY,
                                       bytes_of(point_), point_bytes, nullptr)
       == 1);
}

std::optional<curve_key> curve_key::of(std::string_view scalar) {
  if (scalar.size() != scalar_bytes)
    return std::nullopt;
  // An ECPrivateKey (RFC 5915) of P-256. OpenSSL computes the public key.
  std::string der{"\x30\x31\x02\x01\x01\x04\x20"};
  der.append(scalar).append("\xa0\x0a\x06\x08\x2a\x86\x48\xce\x3d\x03\x01\x07");
  const auto* at = bytes_of(std::string_view{der});
  const std::shared_ptr<EVP_PKEY> key{
    d2i_AutoPrivateKey(nullptr, &at, static_cast<long>(der.size())),
    EVP_PKEY_free};
  need(key != nullptr);
  const context_ptr context{EVP_PKEY_CTX_new(key.get(), nullptr)};
  need(context != nullptr);
  if (EVP_PKEY_private_check(context.get()) != 1)
    return std::nullopt;
  return curve_key{key};
}

/// Every Web Push message needs an ephemeral key. Generating it directly is
/// much faster than building it from a scalar with `curve_key::of`.
curve_key curve_key::random() {
  // Copying the curve from another key is faster than looking it up by name.
  static const pkey_ptr model{EVP_EC_gen("P-256")};
  need(model != nullptr);
  const context_ptr context{EVP_PKEY_CTX_new(model.get(), nullptr)};
  EVP_PKEY* key = nullptr;
  need(context && EVP_PKEY_keygen_init(context.get()) == 1
       && EVP_PKEY_keygen(context.get(), &key) == 1);
  return curve_key{std::shared_ptr<EVP_PKEY>{key, EVP_PKEY_free}};
}

curve_key curve_key::derived(std::string_view secret,
                             std::string_view purpose) {
  std::string text{purpose};
  for (;; text += '+')
    if (auto key = of(hmac_sha256(secret, text)))
      return *key;
}

std::string curve_key::shared_with(std::string_view point) const {
  const pkey_ptr owner{EVP_PKEY_new()};
  const context_ptr context{EVP_PKEY_CTX_new(raw(key_), nullptr)};
  need(owner && context && EVP_PKEY_copy_parameters(owner.get(), raw(key_)) == 1
       && EVP_PKEY_derive_init(context.get()) == 1);
  std::string out(scalar_bytes, '\0');
  auto size = out.size();
  // Decoding verifies that the point is on the curve. P-256 has no small
  // subgroups, so OpenSSL's costly check of the point's order is turned off.
  if (point.size() != point_bytes
      || EVP_PKEY_set1_encoded_public_key(owner.get(), bytes_of(point),
                                          point.size())
           != 1
      || EVP_PKEY_derive_set_peer_ex(context.get(), owner.get(), 0) != 1
      || EVP_PKEY_derive(context.get(), bytes_of(out), &size) != 1)
    return {};
  return out;
}

std::string make_jwt(const signing_key& key, std::string_view head,
                     std::string_view claims) {
  const auto text = to_base64url(head) + '.' + to_base64url(claims);
  return text + '.' + to_base64url(key.sign(text));
}

} // namespace caucus::outbound
