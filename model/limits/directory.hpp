// Limits for profiles, the searchable directory of users and groups, and
// cross-shard list queries.
#pragma once

#include "support/version_marks.hpp"

#include <cstddef>

namespace caucus::limits {

/// Maximum code points in a display name and a bio. Exceeding the limit returns
/// `bad_request`. Names from imports and identity providers are truncated
/// instead.
inline constexpr std::size_t name_characters_max = 64;
inline constexpr std::size_t about_characters_max = 200;
inline constexpr std::size_t status_characters_max = 100;
/// Maximum size of the setting `call-url`.
inline constexpr std::size_t call_url_bytes_max = 256;
/// Maximum code points in a group topic. Exceeding the limit returns
/// `bad_request`.
inline constexpr std::size_t topic_characters_max = 250;
/// Maximum groups in the `default-groups` setting. More are rejected.
inline constexpr std::size_t default_groups_max = 10;

/// Maximum words of a user's name or a group's title that are indexed for
/// search. A search cannot start at a later word.
inline constexpr std::size_t directory_words_max = 8;
/// Maximum additional index terms that start inside a word, such as at each Han
/// character or inner capital letter. Indexed since cluster version 3.
inline constexpr changed_limit directory_inner_terms_max{0, 3, 32};
inline constexpr changed_limit directory_word_parts_max{0, 3, 3};
/// A search for users or groups compares only this many bytes of a case-folded
/// name.
inline constexpr std::size_t directory_term_bytes_max = 64;
/// Users or groups indexed per step of the background job that builds their
/// search index.
inline constexpr std::size_t directory_step_rows = 200;
/// The default page size of `user.search`.
inline constexpr std::size_t search_page_default = 20;
/// If users can find only those they share a conversation with (`--directory
/// shared`), a user search scans at most this many of the caller's
/// conversations, and misses users who are only in the others.
inline constexpr std::size_t shared_conversations_max = 2000;
/// If users can find only those they share a conversation with (`--directory
/// shared`), each node reads at most this many members per search, and skips
/// the remaining conversations.
inline constexpr std::size_t shared_members_max = 16'000;
/// To search the members of a group larger than limits::users_per_command_max,
/// the server searches all users and filters at most this many pages of results
/// by membership. Finding other members takes a more specific query.
inline constexpr std::size_t member_search_pages_max = 10;
/// Without the `find` permission, `profile.get` returns only users who share a
/// conversation with the caller. It checks the connection's most recently used
/// conversations, and then a few batches of `shared_conversations_max`
/// conversations. Profiles from other conversations are omitted until the
/// connection uses one of them.
inline constexpr std::size_t recent_conversations_max = 16;
inline constexpr std::size_t co_member_pages_max = 5;

/// Maximum database keys that a node scans for one page of a list response. The
/// page then ends, even if it is empty.
inline constexpr std::size_t list_keys_max = 1000;
/// Maximum size of a list's pagination cursor. Exceeding the limit returns
/// `bad_request`.
inline constexpr std::size_t list_cursor_bytes_max = 512;

} // namespace caucus::limits
