// Treats arbitrary bytes as a TOTP secret, a one-time code and a recovery code.
#include "auth/totp.hpp"
#include "tests/fuzz/target.hpp"

namespace caucus::totp_fuzz {

FUZZ_TARGET(totp, input) {
  const std::string text{input};
  constexpr unix_ms now = 1'800'000'000'000;
  const auto key = auth::read_totp_secret(text).value_or(std::string(20, 'k'));
  const auto step = auth::totp_step_at(now);
  if (key.size() != 20
      || auth::find_totp_step(key, auth::make_totp_code(key, step), now) < step)
    std::abort();
  (void)auth::hash_recovery_code(user_id{"ann"}, text);
  (void)auth::find_totp_step(key, text, now);
}

} // namespace caucus::totp_fuzz
