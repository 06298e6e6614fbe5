// Limits of link previews.
#pragma once

#include "model/limits/fair_share.hpp"

#include <chrono>
#include <cstddef>
#include <cstdint>

namespace caucus::limits {

/// A link, and the signed code of its card. Beyond: `bad_request`.
inline constexpr std::size_t link_url_bytes_max = 2048;
inline constexpr std::size_t card_code_bytes_max = 8192;
/// Characters of a card's title and description. Beyond: they are cut.
inline constexpr std::size_t link_title_characters_max = 150;
inline constexpr std::size_t link_description_characters_max = 300;

/// Bytes of a page, and the CPU time for parsing it. Beyond: the card has what
/// was found until then.
inline constexpr std::size_t link_page_bytes_max = 1 << 20;
inline constexpr std::chrono::milliseconds link_parse_time{50};
/// Bytes of a card's picture. Beyond: no picture.
inline constexpr std::size_t link_picture_bytes_max = 1 << 20;
/// Redirects of a page or a picture, and the time for all requests of a card.
/// Beyond: no card, or no picture.
inline constexpr int link_redirects_max = 5;
inline constexpr std::chrono::seconds link_fetch_time{6};

/// Cards that a node fetches at the same time, of which a user gets 8 at most,
/// and those of one user in a minute. Beyond: `rate_limited`.
inline constexpr fair_share link_fetches{64, 8};
inline constexpr std::uint32_t link_fetches_per_minute = 60;

} // namespace caucus::limits
