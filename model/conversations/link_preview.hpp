// Link previews in messages (docs/internals/decisions/0122-link-previews.md).
#pragma once

#include "model/files/file.hpp"

namespace caucus {

/// A link preview. Stored on disk: see support/codec.hpp before changing it.
struct link_preview_data {
  std::string url{};  // as written in the message
  std::string host{}; // the host that served the page, after redirects
  std::string title{};
  std::string description{};
  file_id picture{}; // may be empty

  bool operator==(const link_preview_data&) const = default;
};

/// Which callers may use `link.preview`.
enum class link_preview_mode : std::uint8_t { off, people, all };

/// Whether `body.text` contains exactly this URL, and not merely as part of a
/// longer URL. "www.a.org" matches "https://www.a.org". The state machine calls
/// this function, so changing its behaviour requires a new cluster version.
[[nodiscard]] bool has_link(std::string_view body, std::string_view url);

} // namespace caucus
