// Time-based one-time passwords (RFC 6238) as all authenticator apps make them:
// SHA-1, 6 digits and steps of 30 s. Also the recovery codes.
#pragma once

#include "model/ids.hpp"
#include "model/time.hpp"

#include <optional>
#include <string>
#include <string_view>

namespace caucus::auth {

/// 160 random bits in base32 (RFC 4648), as people type them into an app.
[[nodiscard]] std::string new_totp_secret();

/// The bytes of a secret. Empty unless `new_totp_secret` could have made it.
[[nodiscard]] std::optional<std::string>
read_totp_secret(std::string_view text);

/// The `otpauth:` address, for a QR code.
[[nodiscard]] std::string make_totp_url(std::string_view server_name,
                                        const user_id& user,
                                        std::string_view secret);

[[nodiscard]] std::uint64_t totp_step_at(unix_ms time);

/// Empty if OpenSSL fails.
[[nodiscard]] std::string make_totp_code(std::string_view key,
                                         std::uint64_t step);

/// The latest step around `now` that has this code; 0: none. The time that this
/// takes does not tell how much of the code is right.
[[nodiscard]] std::uint64_t find_totp_step(std::string_view key,
                                           std::string_view typed, unix_ms now);

/// 120 random bits, so that neither guesses nor a stolen hash can find it.
[[nodiscard]] std::string new_recovery_code();

/// Ignores case, spaces and hyphens. Needs no key, so it works after any
/// restore. Empty: `typed` does not have the length of a recovery code.
[[nodiscard]] std::string hash_recovery_code(const user_id& user,
                                             std::string_view typed);

} // namespace caucus::auth
