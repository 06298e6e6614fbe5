// Tests the signatures of webhooks.
#include "net/outbound/webhook_signature.hpp"

#include <doctest/doctest.h>

#include <algorithm>

namespace webhook_signature_test {

using namespace caucus::outbound;

TEST_CASE("a webhook is signed as the specification's libraries expect") {
  // The test vector of the Standard Webhooks libraries.
  const auto headers = webhook_headers(
    "whsec_MfKQ9r8GKYqrTwjUPD8ILPZIo2LaLaSw", "msg_p5jXN8AQM9LWM0D4loKWxJek",
    1'614'265'330'999, R"({"test": 2432232314})");
  const auto has = [&](const std::string& line) {
    return std::find(headers.begin(), headers.end(), line) != headers.end();
  };
  CHECK(has("webhook-id: msg_p5jXN8AQM9LWM0D4loKWxJek"));
  CHECK(has("webhook-timestamp: 1614265330"));
  CHECK(has("webhook-signature: "
            "v1,g0hM9SsE+OTPJTGt/tmIKtSyZlE3uFJELVlNIOLJ1OE="));
}

TEST_CASE("secrets and ids are random and well-formed") {
  const auto secret = new_webhook_secret();
  CHECK(secret.size() == 6 + 44);
  CHECK(secret.starts_with("whsec_"));
  CHECK(secret.ends_with("="));
  CHECK(new_webhook_secret() != secret);
  CHECK(new_webhook_id().size() == 4 + 24);
  CHECK(new_webhook_id() != new_webhook_id());
  // The secret's base64 padding is not part of the key.
  // The expected value comes from Python's hmac module.
  CHECK(
    webhook_headers("whsec_c2VjcmV0IGtleQ==", "a", 1000, "b").back()
    == "webhook-signature: v1,rn/lWkk3YOKF8DnezUEXeypmeQphTutsJC8Em0/GkPs=");
}

} // namespace webhook_signature_test
