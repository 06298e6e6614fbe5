// Functions around libjwt, for token.cpp and issuer.cpp only.
#pragma once

#include "model/limits/commands.hpp"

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

/// Decodes a token and checks its signature with `key`. The header names the
/// algorithm. An empty `key` skips this check. Null if the token is invalid.
[[nodiscard]] jwt_ptr decode_jwt(std::string_view token, std::string_view key,
                                 std::size_t bytes_max
                                 = limits::token_bytes_max);

/// The text of a claim. Empty if it is absent or not a string.
[[nodiscard]] std::string text_in(const jwt_ptr& token, const char* name);

/// The name of a standard claim or header that has a wrong type. Empty: none.
/// Such a claim must not count as absent: that would turn its check off.
[[nodiscard]] std::string find_mistyped(const jwt_ptr& token);

/// Hashes a token without its signature: some of the signature's bits have no
/// meaning, so one token can be written in several ways. Never 0.
[[nodiscard]] std::uint64_t hash_of(std::string_view token) noexcept;

} // namespace caucus::auth
