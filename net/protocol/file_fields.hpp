// Reads the fields of commands that name or describe files.
#pragma once

#include "net/protocol/field_reader.hpp"

namespace caucus::net {

/// Turns any bytes into a name that is safe to show and to save: without a
/// path, control characters or direction overrides. Never empty, and at most
/// limits::file_name_bytes_max bytes.
[[nodiscard]] std::string make_file_name(std::string_view text);

/// `type/subtype` in lower case and without parameters, or else
/// application/octet-stream.
[[nodiscard]] std::string make_file_type(std::string_view text);

/// The fields `id`, `files` and `avatar`. An empty avatar removes the old one.
[[nodiscard]] file_id read_file_id(field_reader& in);
[[nodiscard]] std::vector<file_ref> read_file_refs(field_reader& in);
[[nodiscard]] std::optional<file_id> read_avatar(field_reader& in);

[[nodiscard]] frame::op read_file_begin(field_reader& in);
[[nodiscard]] frame::op read_file_link(field_reader& in);

} // namespace caucus::net
