// SHA-256 and random names, as lower-case hex.
#pragma once

#include "files/file_store.hpp"

#include <optional>
#include <string_view>

namespace caucus::files {

inline constexpr std::size_t sha256_digits = 64;

[[nodiscard]] std::string sha256_hex(std::string_view bytes);

/// Reads the whole file for its size and hash. Nothing if that fails.
[[nodiscard]] std::optional<local_file> measure_file(const std::string& path);

/// 32 digits.
[[nodiscard]] std::string random_hex();

} // namespace caucus::files
