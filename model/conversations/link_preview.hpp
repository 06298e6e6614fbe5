// The card that a message shows for a link
// (docs/internals/decisions/0122-link-previews.md).
#pragma once

#include "model/files/file.hpp"

namespace caucus {

/// It is on disk, so the rule of support/codec.hpp holds.
struct link_card {
  std::string url{};  // as it is in the message
  std::string host{}; // of the page, after all redirects
  std::string title{};
  std::string description{};
  file_id picture{}; // may be empty

  bool operator==(const link_card&) const = default;
};

/// Who gets cards from `link.preview`.
enum class link_preview_mode : std::uint8_t { off, people, all };

/// Whether `body.text` has all of this link, and not as a part of a longer one.
/// "www.a.org" counts as "https://www.a.org". Apply calls this, so another rule
/// needs a cluster version.
[[nodiscard]] bool has_link(std::string_view body, std::string_view url);

} // namespace caucus
