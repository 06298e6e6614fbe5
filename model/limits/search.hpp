// Limits of `msg.search` and of its index.
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>

namespace caucus::limits {

/// Bytes of the `text` of a search. Beyond: `bad_request`.
inline constexpr std::size_t search_text_bytes_max = 256;
/// Messages in an answer without a `limit`.
inline constexpr std::uint32_t match_page_default = 20;
/// Places that an answer names in one message. Beyond: left out.
inline constexpr std::size_t match_places_max = 32;
/// Conversations that a search looks into. Beyond: `incomplete`.
inline constexpr std::size_t search_conversations_max = 12'000;
/// Words of a search that the index looks up, and the bytes that it keeps of a
/// word. Beyond: the rest is compared with the stored message.
inline constexpr std::size_t search_terms_max = 4;
inline constexpr std::size_t search_term_bytes_max = 24;

/// Units that a node spends on a page, from the cursor on. Beyond: the page
/// ends, even if it is empty.
inline constexpr std::uint32_t search_page_units = 4000;
/// The same, with the work of getting back to the cursor. Beyond: `incomplete`.
inline constexpr std::uint32_t search_units_max = 20'000;
/// Pages of an index that the lookup in one block reads. Beyond: `incomplete`.
inline constexpr std::size_t search_lookup_pages_max = 4000;

/// How long changes gather before they are indexed, unless a search needs them.
inline constexpr std::chrono::milliseconds index_interval{5000};
/// Short messages in one transaction of an index. A search may wait for one.
inline constexpr std::size_t index_step_messages = 1000;
/// Short messages that a search indexes first. Beyond: `incomplete`.
inline constexpr std::size_t search_catch_up_messages = 5000;
/// Changed conversations that a shard remembers for its index. Beyond: the
/// index checks all of the shard's conversations.
inline constexpr std::size_t changed_conversations_max = 4096;
/// Rounds that an index rests after it has failed twice in a row.
inline constexpr unsigned index_retry_rounds = 12;
/// Messages in a part of an index, which a purge rebuilds as a whole. Beyond:
/// new blocks go to another part, and the blocks of this one still grow.
inline constexpr std::int64_t index_part_messages = 8192;
/// Statements that an index keeps prepared: up to two for each part in use.
/// Beyond: it is closed and opened again, which frees the memory of its parts.
inline constexpr std::size_t index_statements_max = 128;
/// Memory for the pages of each open index.
inline constexpr std::size_t index_cache_kib = 256;

} // namespace caucus::limits
