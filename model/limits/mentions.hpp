// Limits of the mentions that apply finds and keeps.
#pragma once

#include "support/version_marks.hpp"

namespace caucus::limits {

/// Names that a message has after its text was read. Beyond: they stay text.
inline constexpr changed_limit text_mentions_max{0, 3, 50};
/// With so many listed mentions of all members, a new one displaces a `@here`.
inline constexpr changed_limit listed_wide_mentions_max{0, 3, 4};
/// When an unread mention is deleted, apply looks among so many for an earlier
/// one by its author. Beyond: only `mention.list` has that one.
inline constexpr changed_limit mention_search_max{0, 3, 8};

} // namespace caucus::limits
