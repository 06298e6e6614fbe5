// Tests the codes in setup links and password reset links.
#include "auth/signed_codes.hpp"
#include "model/limits.hpp"

#include <doctest/doctest.h>

namespace signed_codes_test {

using namespace caucus;
using namespace caucus::auth;

const token_authority ours{std::string(32, 'a')};

TEST_CASE("a setup code is valid for a day, in its own cluster") {
  constexpr auto day = in_ms(limits::access_link_lifetime);
  const auto code = make_setup_code(ours, 0);
  CHECK(verify_setup_code(ours, code, day - 1) == errc::none);
  CHECK(verify_setup_code(ours, code, day) == errc::token_expired);
  CHECK(verify_setup_code(token_authority{std::string(32, 'b')}, code, 0)
        == errc::bad_token);
  CHECK(verify_setup_code(ours, "", 0) == errc::bad_token);
}

TEST_CASE("a reset code expires, cannot be changed, and is no setup code") {
  const user_id longest{std::string(limits::user_bytes_max, 'x')};
  const reset_link link{longest, longest, 1'764'000'000'000};
  const auto code = make_reset_code(ours, link);
  reset_link found;
  CHECK(verify_reset_code(ours, code, 0, found) == errc::none);
  CHECK(found == link);
  CHECK(verify_reset_code(ours, code, link.expires_ms, found)
        == errc::token_expired);
  CHECK(verify_setup_code(ours, code, 0) == errc::bad_token);
  for (std::size_t i = 0; i < code.size(); ++i) {
    auto changed = code;
    changed[i] = changed[i] == 'A' ? 'B' : 'A';
    CHECK(verify_reset_code(ours, changed, 0, found) == errc::bad_token);
  }
}

TEST_CASE("an unsubscribe code is for the address that it was mailed to") {
  const auto code
    = make_unsubscribe_code(ours, user_id{"ann"}, "a@example.com", 0);
  unsubscribe_claims found;
  REQUIRE(verify_unsubscribe_code(ours, code, 0, found) == errc::none);
  CHECK(found.is_for("a@example.com"));
  CHECK_FALSE(found.is_for("b@example.com"));
}

} // namespace signed_codes_test
