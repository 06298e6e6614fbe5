// Encrypts notifications for browsers, and signs the requests.
#include "net/outbound/web_push.hpp"

#include "support/encoding/base64.hpp"
#include "support/parsed_url.hpp"

#include <nlohmann/json.hpp>

namespace caucus::outbound {

namespace {

// HKDF-Expand (RFC 5869) for at most one block.
std::string expand(std::string_view key, std::string_view info,
                   std::size_t size) {
  std::string text{info};
  text += '\x01';
  return hmac_sha256(key, text).substr(0, size);
}

} // namespace

// Follows RFC 8291, section 3.4. The comments below name its variables.
std::string seal(std::string_view text, const browser_keys& browser,
                 std::string_view scalar, std::string_view salt) {
  const auto agreed = agree_on_key(scalar, browser.point);
  if (!agreed)
    return {};
  const auto& [point, both] = *agreed; // as_public, ecdh_secret
  std::string info{"WebPush: info\0", 14};
  info.append(browser.point).append(point);
  const auto start = expand(hmac_sha256(browser.secret, both), info, 32); // IKM
  const auto key = hmac_sha256(salt, start);                              // PRK
  const auto cipher = expand(key, {"Content-Encoding: aes128gcm\0", 28}, 16);
  const auto nonce = expand(key, {"Content-Encoding: nonce\0", 24}, 12);
  std::string out{salt};
  out.append({'\0', '\0', '\x10', '\0'}); // RFC 8188: records of 4096 bytes
  out += static_cast<char>(point.size());
  out += point;
  return out + aes128gcm(cipher, nonce, std::string{text} + '\x02');
}

std::string vapid(const curve_key& key, std::string_view url,
                  std::string_view contact, unix_ms now) {
  constexpr unix_ms half_a_day_s = 12 * 60 * 60;
  nlohmann::json claims{{"aud", origin_of_url(url)},
                        {"exp", now / 1000 + half_a_day_s}};
  if (!contact.empty())
    claims["sub"] = contact;
  return "vapid t="
         + make_jwt(key, R"({"typ":"JWT","alg":"ES256"})", claims.dump())
         + ", k=" + to_base64url(key.point());
}

} // namespace caucus::outbound
