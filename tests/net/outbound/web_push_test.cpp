// Tests Web Push encryption.
#include "net/outbound/keys.hpp"
#include "net/outbound/request_maker.hpp"
#include "net/outbound/web_push.hpp"
#include "support/encoding/base64.hpp"

#include <doctest/doctest.h>

#include <string>

namespace web_push_test {

using caucus::to_base64url;
using namespace caucus::outbound;

namespace {

std::string bytes(std::string_view text) {
  constexpr std::string_view digits
    = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789-_";
  std::string out;
  unsigned held = 0;
  int bits = 0;
  for (const char c : text) {
    held = held << 6 | static_cast<unsigned>(digits.find(c));
    bits += 6;
    if (bits >= 8) {
      bits -= 8;
      out += static_cast<char>(held >> bits & 0xff);
    }
  }
  return out;
}

// The example of RFC 8291, appendix A.
const auto browser = bytes("BCVxsr7N_eNgVRqvHtD0zTZsEc6-VV-JvLexhqUzORcxaOzi6-"
                           "AYWXvTBHm4bjyPjs7Vd8pZGH6SRpkNtoIAiw4");
const auto secret = bytes("BTBZMqHH6r4Tts7J_aSIgg");
const auto salt = bytes("DGv6ra1nlYgDCS1FRnbzlw");
const auto own = bytes("yfWPiYE-n46HLnH0KqZOF1fJJU3MYrct3AELtAQ-oRw");

} // namespace

TEST_CASE("a message is encrypted as in the example of RFC 8291") {
  const auto sealed = seal("When I grow up, I want to be a watermelon",
                           {browser, secret}, own, salt);
  CHECK(to_base64url(sealed)
        == "DGv6ra1nlYgDCS1FRnbzlwAAEABBBP4z9KsN6nGRTbVYI_c7VJSPQTBtkgcy27ml"
           "mlMoZIIgDll6e3vCYLocInmYWAmS6TlzAC8wEqKK6PBru3jl7A_yl95bQpu6cVPT"
           "pK4Mqgkf1CXztLVBSt2Ks3oZwbuwXPXLWyouBWLVWGNWQexSgSxsj_Qulcy4a-fN");
}

TEST_CASE("nothing is encrypted with an invalid browser key") {
  auto bad = browser;
  bad[5] = static_cast<char>(bad[5] + 1);
  CHECK(seal("x", {bad, secret}, own, salt).empty());
  CHECK(seal("x", {"", secret}, own, salt).empty());
}

TEST_CASE("invalid keys are refused") {
  CHECK_FALSE(curve_key::of(std::string(32, '\0')));
  CHECK_FALSE(curve_key::of(std::string(32, '\xff')));
  CHECK_FALSE(curve_key::of("short"));
}

TEST_CASE("the same secret and purpose always give the same key") {
  const auto key = curve_key::derived("secret", "a");
  CHECK(key.point() == curve_key::derived("secret", "a").point());
  CHECK(key.point() != curve_key::derived("secret", "b").point());
  CHECK(key.point() != curve_key::derived("other", "a").point());
}

TEST_CASE("the signature names the push service, the sender and the expiry") {
  const auto key = curve_key::derived("secret", "a");
  const auto text
    = vapid(key, "https://push.example/a/b", "mailto:a@b.c", 1'000'000);
  const auto first = text.find('.');
  const auto second = text.find('.', first + 1);
  const auto end = text.find(", k=");
  CHECK(text.rfind("vapid t=", 0) == 0);
  CHECK(
    bytes(text.substr(first + 1, second - first - 1))
    == R"({"aud":"https://push.example","exp":44200,"sub":"mailto:a@b.c"})");
  CHECK(bytes(text.substr(second + 1, end - second - 1)).size() == 64);
  CHECK(text.substr(end + 4) == to_base64url(key.point()));
}

TEST_CASE("a signature is reused for one push service, for up to an hour") {
  const request_maker maker{accounts{"secret", "", {}, {}}};
  const auto header = [&](const char* url, caucus::unix_ms now) {
    const caucus::push_device device{"d", caucus::push_kind::webpush, url,
                                     browser, random_bytes(16)};
    return maker.make(device, {}, now).value().headers.front();
  };
  const auto first = header("https://a.example/1", 0);
  CHECK(header("https://a.example/2", 5000) == first);
  CHECK(header("https://b.example/1", 5000) != first);
  CHECK(header("https://a.example/1", 3'600'000) != first);
}

} // namespace web_push_test
