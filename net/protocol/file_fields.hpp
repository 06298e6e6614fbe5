// Sanitises client-supplied file names and media types.
#pragma once

#include <string>
#include <string_view>

namespace caucus::net {

/// Turns any bytes into a name that is safe to show and to save: without a
/// path, control characters or direction overrides. Never empty, and at most
/// limits::file_name_bytes_max bytes.
[[nodiscard]] std::string make_file_name(std::string_view text);

/// Normalises a media type to lower-case `type/subtype`, without parameters.
/// Returns application/octet-stream if the type is invalid.
[[nodiscard]] std::string make_file_type(std::string_view text);

} // namespace caucus::net
