// Limits of profiles, of the directory, and of all lists across shards.
#pragma once

#include "support/version_marks.hpp"

#include <cstddef>

namespace caucus::limits {

/// Characters (code points) of a display name, and of the line about oneself.
/// Beyond: `bad_request`. Names from imports and providers are cut.
inline constexpr std::size_t name_characters_max = 64;
inline constexpr std::size_t about_characters_max = 200;
/// The same for a group's topic.
inline constexpr std::size_t topic_characters_max = 250;
/// Groups in the setting `default-groups`. Beyond: refused.
inline constexpr std::size_t default_groups_max = 10;

/// Words by which the directory finds a name or a title. Beyond: a search
/// cannot start at the later ones.
inline constexpr std::size_t directory_words_max = 8;
/// Further places from cluster version 3 on, such as each Han letter, and
/// capitals inside of words. Beyond: the same.
inline constexpr changed_limit directory_inner_terms_max{0, 3, 32};
inline constexpr changed_limit directory_word_parts_max{0, 3, 3};
/// Bytes of a folded text that the directory compares. Beyond: ignored.
inline constexpr std::size_t directory_term_bytes_max = 64;
/// Users or groups that one step of the job `directory` adds to the index.
inline constexpr std::size_t directory_step_rows = 200;
/// People in an answer to `user.search` without a `limit`.
inline constexpr std::size_t search_page_default = 20;
/// The sender's conversations that `--directory shared` looks into. Beyond:
/// people in further ones are not found.
inline constexpr std::size_t shared_conversations_max = 2000;
/// Members of these conversations that one node reads. Beyond: members of
/// further ones are not found.
inline constexpr std::size_t shared_members_max = 16'000;
/// Pages of matching users among whom a search looks for the members of a group
/// with more than limits::people_list_max. Beyond: they need a longer text.
inline constexpr std::size_t member_search_pages_max = 10;
/// Without the right `find`, `profile.get` looks into the conversations that
/// the connection has used last, and then into pages of
/// `shared_conversations_max`. Beyond: people in further ones have no profile
/// until one of those is used.
inline constexpr std::size_t recent_conversations_max = 16;
inline constexpr std::size_t co_member_pages_max = 5;

/// Keys that one node looks at for a page of a list. Beyond: the page ends,
/// even if it is empty.
inline constexpr std::size_t list_keys_max = 1000;
/// The `after` of such a list. Beyond: `bad_request`.
inline constexpr std::size_t list_cursor_bytes_max = 512;

} // namespace caucus::limits
