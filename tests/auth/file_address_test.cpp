// Tests signed file URLs.
#include "auth/signed_codes.hpp"

#include <doctest/doctest.h>

namespace caucus::auth::file_address_test {

TEST_CASE(
  "a file's signed URL is stable for a while, and expires within an hour") {
  constexpr unix_ms hour = 3'600'000;
  const token_authority tokens{std::string(32, 's')};
  const addressed_file file{"abc", 7, "a.png", "image/png"};
  const auto path = sign_file_address(tokens, file, hour).path;
  CHECK(sign_file_address(tokens, file, hour + hour / 3).path == path);
  const auto code = path.substr(path.rfind('/') + 1);
  file_claims read;
  CHECK(verify_file_code(tokens, code, 2 * hour - 1, read) == errc::none);
  CHECK(read.file.object == "abc");
  CHECK(verify_file_code(tokens, code, 2 * hour, read) == errc::token_expired);
  const token_authority others{std::string(32, 'o')};
  CHECK(verify_file_code(others, code, hour, read) == errc::bad_token);
}

} // namespace caucus::auth::file_address_test
