// The terms under which the directory finds a user or a group
// (docs/internals/decisions/0056-the-directory.md).
//
// The user `zoe7` with the name "Zoë van Dam" has the terms "zoe van dam",
// "van dam", "dam" and "zoe7". One more, " zoe van dam", serves the search
// without a text. A position in the index is a term, a zero byte and the id.
//
// Cluster version 3 adds inner terms: "山田 太郎" also has "山田太郎", "田太郎"
// and "郎". The plain terms stay, so a search works whether or not a shard has
// its inner terms yet.
#pragma once

#include "storage/format/keys.hpp"

namespace caucus::storage {

/// Follows `data_keys::directory()` if the shard keeps inner terms.
inline constexpr auto inner_terms_mark = "i";

[[nodiscard]] listing_row listing_of(const user_row& user);
[[nodiscard]] listing_row listing_of(const conversation_row& group);

/// All positions of a user or a group, sorted.
[[nodiscard]] std::vector<std::string>
directory_positions(std::string_view id, const listing_row& listing,
                    bool with_inner_terms);

/// Each position that matches what a person has typed starts with exactly one
/// of these.
[[nodiscard]] std::vector<std::string>
directory_prefixes(std::string_view text);

/// The position at which a search shows the user or group, however many terms
/// match. Empty: none matches.
[[nodiscard]] std::string first_match(std::string_view id,
                                      const listing_row& listing,
                                      const std::vector<std::string>& prefixes);

[[nodiscard]] std::string id_at(std::string_view position);

} // namespace caucus::storage
