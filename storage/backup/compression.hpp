// Compresses backup objects with Zstandard.
#pragma once

#include <optional>
#include <string>
#include <string_view>

namespace caucus::backups {

[[nodiscard]] std::string compress(std::string_view bytes);

/// Returns nullopt if `frame` is corrupt, or does not declare a size of at most
/// `bytes_max`. An unencrypted backup can be forged, so `frame` is untrusted.
[[nodiscard]] std::optional<std::string> decompress(std::string_view frame,
                                                    std::size_t bytes_max);

} // namespace caucus::backups
