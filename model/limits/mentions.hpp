// Limits for the mentions that the state machine extracts and stores.
#pragma once

#include "support/version_marks.hpp"

namespace caucus::limits {

/// Maximum mentions per message after parsing its text. Further @names remain
/// plain text.
inline constexpr changed_limit text_mentions_max{0, 3, 50};
/// Maximum `@here` and `@everyone` mentions that a conversation tracks. At the
/// limit, `@here` mentions are evicted first.
inline constexpr changed_limit listed_wide_mentions_max{0, 3, 4};
/// When an unread mention is deleted below cluster version 6, this many
/// mentions are searched for an earlier one by the same author.
inline constexpr changed_limit mention_search_max{0, 3, 8};

} // namespace caucus::limits
