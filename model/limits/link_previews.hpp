// Limits for link previews.
#pragma once

#include "model/limits/fair_share.hpp"

#include <chrono>
#include <cstddef>
#include <cstdint>

namespace caucus::limits {

/// Maximum size of a URL, and of the signed link preview that a client attaches
/// to a message. Exceeding the limit returns `bad_request`.
inline constexpr std::size_t link_url_bytes_max = 2048;
inline constexpr std::size_t preview_code_bytes_max = 8192;
/// A preview's title and description are truncated to this many characters.
inline constexpr std::size_t link_title_characters_max = 150;
inline constexpr std::size_t link_description_characters_max = 300;

/// Maximum size of a fetched web page, and CPU time for parsing it. At either
/// limit, the preview uses the metadata found so far.
inline constexpr std::size_t link_page_bytes_max = 1 << 20;
inline constexpr std::chrono::milliseconds link_parse_time{50};
/// Larger preview images are omitted.
inline constexpr std::size_t link_picture_bytes_max = 1 << 20;
/// Maximum redirects per web page or image, and the total timeout for fetching
/// a preview. If exceeded, the preview or its image is omitted.
inline constexpr int link_redirects_max = 5;
inline constexpr std::chrono::seconds link_fetch_time{6};

/// Concurrent preview fetches per node (at most 8 per user), and the per-user
/// rate limit. Exceeding either returns `rate_limited`.
inline constexpr fair_share link_fetches{64, 8};
inline constexpr std::uint32_t link_fetches_per_minute = 60;

} // namespace caucus::limits
