// The terms under which the directory finds a user or a group
// (docs/internals/decisions/0056-the-directory.md).
//
// The user `zoe7` with the name "Zoë van Dam" has the terms "zoe van dam",
// "van dam", "dam" and "zoe7". One more, " zoe van dam", serves the search
// without a text. A position in the index is a term, a zero byte and the id.
#pragma once

#include "storage/format/records.hpp"

namespace caucus::storage {

[[nodiscard]] listing_row listing_of(const user_row& user);
[[nodiscard]] listing_row listing_of(const conversation_row& group);

/// All positions of a user or a group, sorted.
[[nodiscard]] std::vector<std::string>
directory_positions(std::string_view id, const listing_row& listing);

/// The start of all positions that match what a person has typed.
[[nodiscard]] std::string directory_prefix(std::string_view text);

/// The position at which a search shows the user or group, however many terms
/// match. Empty: none matches.
[[nodiscard]] std::string first_match(std::string_view id,
                                      const listing_row& listing,
                                      std::string_view prefix);

[[nodiscard]] std::string id_at(std::string_view position);

} // namespace caucus::storage
