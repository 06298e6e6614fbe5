// Case and accent folding for search.
//
// Every replica stores the results in index keys, so they must never change,
// and must not depend on the locale or the libunistring version.
#pragma once

#include <string>
#include <string_view>
#include <vector>

namespace caucus {

/// Splits and folds `text`: "Zoë O'Weiß" becomes {"zoe", "o", "weiss"}.
/// Whitespace, punctuation, emoji and invalid UTF-8 separate words.
[[nodiscard]] std::vector<std::string> fold_words(std::string_view text);

} // namespace caucus
