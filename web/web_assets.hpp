#pragma once

// The browser client, compiled into the binary by cmake/embed.py.

#include <string_view>

namespace caucus::web {

/// A file of the bundle. All views live as long as the program.
struct asset {
  std::string_view path;         ///< as in a URL, with a leading slash
  std::string_view content_type; ///< value of the header of that name
  std::string_view etag;         ///< changes with the bytes; quotes included
  std::string_view bytes;
  std::string_view gzipped; ///< empty if compression saves too little
  bool is_immutable;        ///< the path has a hash of the bytes
};

/// Returns the asset at a URL path ("/" and "/admin" are the page), or null.
const asset* find(std::string_view path) noexcept;

} // namespace caucus::web
