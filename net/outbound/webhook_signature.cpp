// Signs webhook requests according to the Standard Webhooks specification.
#include "net/outbound/webhook_signature.hpp"

#include "net/outbound/keys.hpp"
#include "support/encoding/base64.hpp"

#include <sstream>
#include <stdexcept>

namespace caucus::outbound {

namespace {

constexpr std::string_view secret_prefix = "whsec_";

} // namespace

std::string new_webhook_secret() {
  return std::string{secret_prefix} + to_base64(random_bytes(32));
}

std::string new_webhook_id() {
  return "msg_" + to_base64url(random_bytes(18));
}

std::vector<std::string> webhook_headers(std::string_view secrets,
                                         std::string_view id, unix_ms now,
                                         std::string_view body) {
  const auto time = std::to_string(now / 1000);
  std::string text{id};
  text.append(".").append(time).append(".").append(body);
  std::string signatures = "webhook-signature:";
  std::istringstream words{std::string{secrets}};
  for (std::string secret; words >> secret;) {
    const auto key = from_base64(secret.substr(secret_prefix.size()));
    if (!key)
      throw std::runtime_error{"a webhook's secret is damaged"};
    signatures += " v1," + to_base64(hmac_sha256(*key, text));
  }
  return {"content-type: application/json", "webhook-id: " + std::string{id},
          "webhook-timestamp: " + time, signatures};
}

} // namespace caucus::outbound
