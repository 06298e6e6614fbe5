// Replaces the emoji codes of Slack and Mattermost, such as `:tada:`.
#pragma once

#include <string>
#include <string_view>

namespace caucus::net {

/// `:+1::skin-tone-3:` becomes one emoji. These stay as they are: unknown
/// codes, text in backticks, web addresses, and parts of a word such as
/// `10:100:45`.
[[nodiscard]] std::string replace_emoji_codes(std::string_view text);

} // namespace caucus::net
