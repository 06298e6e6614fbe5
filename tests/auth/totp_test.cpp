// Tests one-time passwords and recovery codes.
#include "auth/totp.hpp"

#include <doctest/doctest.h>

namespace totp_test {

using namespace caucus;
using namespace caucus::auth;

namespace {

constexpr std::string_view key = "12345678901234567890";
const user_id ann{"ann"};

} // namespace

TEST_CASE("codes are the last six digits of the vectors of RFC 6238") {
  const std::pair<unix_ms, std::string> vectors[]{
    {59, "94287082"},         {1111111109, "07081804"},
    {1111111111, "14050471"}, {1234567890, "89005924"},
    {2000000000, "69279037"}, {20000000000, "65353130"}};
  for (const auto& [seconds, code] : vectors)
    CHECK(make_totp_code(key, totp_step_at(seconds * 1000)) == code.substr(2));
}

TEST_CASE("a code is found for one step before and after its own") {
  constexpr unix_ms time = 1234567890'000;
  for (const unix_ms drift : {-30'000, 0, 59'999})
    CHECK(find_totp_step(key, "005 924", time + drift) == totp_step_at(time));
  for (const unix_ms drift : {-30'001, 60'000})
    CHECK(find_totp_step(key, "005924", time + drift) == 0);
  for (const char* wrong : {"", "5924", "005925", "0059240", "------"})
    CHECK(find_totp_step(key, wrong, time) == 0);
}

TEST_CASE("a secret is exactly 32 letters of base32") {
  CHECK(read_totp_secret("GEZDGNBVGY3TQOJQGEZDGNBVGY3TQOJQ") == key);
  CHECK(read_totp_secret(new_totp_secret()).value().size() == 20);
  for (const char* wrong :
       {"", "GEZDGNBVGY3TQOJQ", "GEZDGNBVGY3TQOJQGEZDGNBVGY3TQOJ1"})
    CHECK_FALSE(read_totp_secret(wrong));
}

TEST_CASE("the authenticator app URL escapes the names") {
  CHECK(
    make_totp_url("Chess: A&B", user_id{"a@b"}, "KEY")
    == "otpauth://totp/Chess%20A%26B:a%40b?secret=KEY&issuer=Chess%20A%26B");
  CHECK(make_totp_url("", ann, "KEY")
        == "otpauth://totp/Caucus:ann?secret=KEY&issuer=Caucus");
}

TEST_CASE("the hash of a recovery code depends on its letters and its user") {
  const auto hash = hash_recovery_code(ann, "abcd-efgh-ijkm-npqr-stuv-2345");
  CHECK(hash == hash_recovery_code(ann, "ABCD EFGH ijkmnpqrstuv2345"));
  CHECK(hash != hash_recovery_code(user_id{"bob"}, "abcdefghijkmnpqrstuv2345"));
  CHECK(hash_recovery_code(ann, new_recovery_code()).size() == 32);
  CHECK(hash_recovery_code(ann, "123456").empty());
}

} // namespace totp_test
