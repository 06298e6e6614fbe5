// Signs webhooks as the Standard Webhooks specification says.
#include "push/webhook_signature.hpp"

#include "push/keys.hpp"
#include "support/base64url.hpp"

#include <algorithm>
#include <stdexcept>

namespace caucus::push {

namespace {

constexpr std::string_view secret_prefix = "whsec_";

std::string to_base64(std::string_view bytes) {
  auto text = to_base64url(bytes);
  std::ranges::replace(text, '-', '+');
  std::ranges::replace(text, '_', '/');
  text.append((4 - text.size() % 4) % 4, '=');
  return text;
}

std::string from_base64(std::string text) {
  std::ranges::replace(text, '+', '-');
  std::ranges::replace(text, '/', '_');
  std::erase(text, '=');
  std::string bytes;
  if (!from_base64url(text, bytes))
    throw std::runtime_error{"a webhook's secret is damaged"};
  return bytes;
}

} // namespace

std::string new_webhook_secret() {
  return std::string{secret_prefix} + to_base64(random_bytes(32));
}

std::string new_webhook_id() {
  return "msg_" + to_base64url(random_bytes(18));
}

std::vector<std::string> webhook_headers(std::string_view secret,
                                         std::string_view id, unix_ms now,
                                         std::string_view body) {
  const auto time = std::to_string(now / 1000);
  std::string text{id};
  text.append(".").append(time).append(".").append(body);
  const auto key
    = from_base64(std::string{secret.substr(secret_prefix.size())});
  return {"content-type: application/json", "webhook-id: " + std::string{id},
          "webhook-timestamp: " + time,
          "webhook-signature: v1," + to_base64(hmac_sha256(key, text))};
}

} // namespace caucus::push
