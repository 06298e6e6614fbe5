// Search tokenisation rules for scripts such as Arabic and Han.
//
// The search index of users and groups stores the results in its keys, so they
// must never change. For that reason, the rules do not use Unicode's tables,
// which grow.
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
