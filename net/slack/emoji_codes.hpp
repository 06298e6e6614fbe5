// Replaces the emoji codes of Slack and Mattermost, such as `:tada:`.
#pragma once

#include <string>
#include <string_view>

namespace caucus::net {

/// Converts shortcodes such as `:+1::skin-tone-3:` to Unicode. Skips unknown
/// codes, code spans, URLs, and matches inside a word such as `10:100:45`.
[[nodiscard]] std::string replace_emoji_codes(std::string_view text);

} // namespace caucus::net
