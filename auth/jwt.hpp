// libjwt wrappers, for use by token.cpp and issuer.cpp only.
#pragma once

#include "model/limits/commands.hpp"
#include "support/expected.hpp"

#include <cstdint>
#include <memory>
#include <string>
#include <string_view>

struct jwt;

namespace caucus::auth {

struct free_jwt {
  void operator()(jwt* token) const noexcept;
};
using jwt_ptr = std::unique_ptr<jwt, free_jwt>;

/// Decodes a token and verifies its signature with `key`, using the algorithm
/// in the token's header. An empty `key` skips verification. Returns null if
/// the token is invalid.
[[nodiscard]] jwt_ptr decode_jwt(std::string_view token, std::string_view key,
                                 std::size_t bytes_max
                                 = limits::token_bytes_max);

/// Returns a string claim. Empty if the claim is absent or is not a string.
[[nodiscard]] std::string text_in(const jwt_ptr& token, const char* name);

/// Fails with the name of a standard claim or header that has the wrong JSON
/// type. Treating it as absent would bypass its validation.
expected<void> check_claim_types(const jwt_ptr& token);

/// Hashes a token, excluding the signature: its encoding has unused bits, so
/// the same token has several valid spellings. Never returns 0.
[[nodiscard]] std::uint64_t hash_of(std::string_view token) noexcept;

} // namespace caucus::auth
