// Hashes and verifies passwords with argon2id (RFC 9106), using libsodium.
#pragma once

#include "support/expected.hpp"

#include <string>
#include <string_view>

namespace caucus::auth {

/// Initialises libsodium. Call once, before any other function in auth/.
/// Returns false if the system has no source of randomness; the process must
/// then exit.
[[nodiscard]] bool initialise() noexcept;

/// Converts to NFKC before hashing: keyboards send "é" in two different forms,
/// depending on the system. Returns text that is not UTF-8 unchanged.
[[nodiscard]] std::string normalise(std::string_view password);

/// Validates a new password. The error is user-facing. A password must be 8 to
/// 256 bytes after normalisation, and must not be a common word, a simple
/// pattern or the user's name (NIST SP 800-63B, section 5.1.1.2). Do not call
/// at login: existing passwords stay valid.
expected<void> validate_password(std::string_view password,
                                 std::string_view user,
                                 std::string_view display_name = {});

/// Returns a salted hash in libsodium's string format, or an empty string if
/// memory runs out. Deliberately takes 64 MiB and about 50 ms, so never call it
/// on a scheduler or I/O thread. Thread safe.
[[nodiscard]] std::string hash_password(std::string_view password);

/// Whether `text` is an argon2id hash whose cost parameters are within our
/// limits. The hash may have been imported from another system.
[[nodiscard]] bool is_password_hash(const std::string& text);

/// Whether the cost parameters of `hash` differ from those of `hash_password`.
[[nodiscard]] bool needs_rehash(const std::string& hash);

/// Whether `password` matches `hash`. An empty hash never matches. A mismatch
/// takes the usual time even for an empty or low-cost hash, so that timing does
/// not reveal which users exist. Also tries the unnormalised password, for
/// hashes imported from other systems.
[[nodiscard]] bool verify_password(std::string_view hash,
                                   std::string_view password);

} // namespace caucus::auth
