#pragma once

// The web client, compiled into the binary by cmake/embed.py.

#include <string_view>

namespace caucus::web {

/// A bundled file. All string views refer to static storage.
struct asset {
  std::string_view path;         ///< as in a URL, with a leading slash
  std::string_view content_type; ///< the Content-Type header
  std::string_view etag;         ///< the ETag header, including quotes
  std::string_view bytes;
  std::string_view gzipped; ///< empty if compression saves too little
  bool is_immutable;        ///< the path contains a content hash
};

/// Returns the asset at a URL path, or null. "/" and "/admin" are index.html.
const asset* find(std::string_view path) noexcept;

} // namespace caucus::web
