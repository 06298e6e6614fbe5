// Extracts link preview metadata from untrusted HTML.
#pragma once

#include <string>
#include <string_view>

namespace caucus::outbound {

/// All fields are valid UTF-8 and may be empty. The title and the description
/// are single lines.
struct page_summary {
  std::string title{};
  std::string description{};
  std::string picture_url{}; // may be relative
};

/// Whether a `Content-Type` is that of a web page.
[[nodiscard]] bool is_html_type(std::string_view content_type);

/// Prefers Open Graph to <title> and <meta name="description">. Takes up to
/// limits::link_parse_time, so do not call it on the actor pool.
[[nodiscard]] page_summary summarize_page(std::string_view html,
                                          std::string_view content_type);

} // namespace caucus::outbound
