// Makes texts equal that differ only in case and accents, for searching.
//
// The results are stored in keys, on every replica. So they must never change,
// and they do not depend on the locale or on the version of libunistring.
#pragma once

#include <string>
#include <string_view>
#include <vector>

namespace caucus {

/// "Zoë O'Weiß" becomes {"zoe", "o", "weiss"}. Blanks, punctuation, emoji and
/// broken UTF-8 end a word.
[[nodiscard]] std::vector<std::string> fold_words(std::string_view text);

} // namespace caucus
