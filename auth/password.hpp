// Hashes and checks passwords with argon2id (RFC 9106), by libsodium.
#pragma once

#include <string>
#include <string_view>

namespace caucus::auth {

/// Prepares libsodium. Call it once, before anything else in this folder. False
/// if the system provides no randomness: then the process must end.
[[nodiscard]] bool initialise() noexcept;

/// Converts to NFKC before hashing: keyboards send "é" in two different forms,
/// depending on the system. Returns text that is not UTF-8 unchanged.
[[nodiscard]] std::string normalise(std::string_view password);

/// Says why an account may not get this password, as a sentence for its user.
/// Empty: it may. A password has 8 to 256 bytes once normalised, and is not a
/// common word, a simple pattern or a name of the user (NIST SP 800-63B,
/// section 5.1.1.2). Never call it for a login: old passwords stay valid.
[[nodiscard]] std::string_view
find_password_problem(std::string_view password, std::string_view user,
                      std::string_view display_name = {});

/// Returns a salted hash as libsodium's string. Takes 64 MiB of memory and some
/// 50 ms on purpose, so never call it on a scheduler or I/O thread. Empty if
/// there is not enough memory. Thread safe.
[[nodiscard]] std::string hash_password(std::string_view password);

/// Whether `text` is an argon2id hash that `verify_password` can check, at a
/// bounded cost. Other systems may have made it.
[[nodiscard]] bool is_password_hash(const std::string& text);

/// Whether `hash` has another cost than those of `hash_password`.
[[nodiscard]] bool needs_rehash(const std::string& hash);

/// Whether `password` matches `hash`. An empty hash matches no password. It
/// and a cheap hash take as long to refuse as one of ours, so that the time
/// does not reveal which users exist. Accepts imported hashes, too, whose
/// makers did not normalise passwords.
[[nodiscard]] bool verify_password(std::string_view hash,
                                   std::string_view password);

} // namespace caucus::auth
