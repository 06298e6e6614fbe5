// Search tokenisation rules for scripts such as Arabic and Han.
//
// These rules must never change, because their output is stored in the keys of
// the user and group search index. They therefore avoid Unicode's tables, which
// change with each Unicode version.
#pragma once

#include <set>
#include <string>
#include <string_view>

namespace caucus {

/// Whether the letter belongs to a script that has no spaces between words.
[[nodiscard]] bool is_unspaced(char32_t letter);

/// Normalises letters with several variants, such as the Arabic and Persian
/// kaf. `folded` must be a word returned by `fold_words`.
[[nodiscard]] std::u32string unify_letters(std::string_view folded);

/// Returns the offsets where the stem may start, after an attached article,
/// preposition or conjunction. `word` must come from `unify_letters`.
[[nodiscard]] std::set<std::size_t> find_stems(std::u32string_view word);

[[nodiscard]] std::string encode_utf8(std::u32string_view letters);

} // namespace caucus
