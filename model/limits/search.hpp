// Limits for `msg.search` and the search index.
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>

namespace caucus::limits {

/// Maximum size of a search query. Exceeding the limit returns `bad_request`.
inline constexpr std::size_t search_text_bytes_max = 256;
/// The default number of search results per page.
inline constexpr std::uint32_t match_page_default = 20;
/// Maximum match positions returned per message.
inline constexpr std::size_t match_places_max = 32;
/// Maximum conversations searched. Above this limit, the result is flagged
/// `incomplete`.
inline constexpr std::size_t search_conversations_max = 12'000;
/// Maximum query words looked up in the index, and bytes indexed per word. The
/// rest of the query is matched against the stored message.
inline constexpr std::size_t search_terms_max = 4;
inline constexpr std::size_t search_term_bytes_max = 24;

/// The maximum work, in rate-limit units, for filling one page of search
/// results after skipping to the pagination cursor. At this limit the page is
/// returned, even if it is empty.
inline constexpr std::uint32_t search_page_units = 4000;
/// The maximum work, in rate-limit units, for skipping to a search's pagination
/// cursor. Above this limit, the result is flagged `incomplete`.
inline constexpr std::uint32_t search_units_max = 20'000;
/// Maximum SQLite pages that one search index lookup reads for one range of a
/// conversation's messages. Above this limit, the result is flagged
/// `incomplete`.
inline constexpr std::size_t search_lookup_pages_max = 4000;

/// How long changes are batched before indexing, unless a search needs them.
inline constexpr std::chrono::milliseconds index_interval{5000};
/// One search index transaction indexes the equivalent of this many short
/// messages. A search may have to wait for one transaction.
inline constexpr std::size_t index_step_messages = 1000;
/// A search first indexes pending changes, up to the equivalent of this many
/// short messages. Above this limit, the result is flagged `incomplete`.
inline constexpr std::size_t search_catch_up_messages = 5000;
/// Maximum changed conversations tracked per shard for indexing. Above this
/// limit, the indexer rescans all of the shard's conversations.
inline constexpr std::size_t changed_conversations_max = 4096;
/// Indexing rounds skipped after two consecutive failures.
inline constexpr unsigned index_retry_rounds = 12;
/// The target number of messages per search index partition. Purging deleted
/// text rebuilds whole partitions. A full partition accepts no new ranges of
/// messages, but the ranges already in it keep growing.
inline constexpr std::int64_t index_part_messages = 8192;
/// Maximum prepared SQLite statements per search index; each index partition in
/// use needs up to two. Above this limit, the index is reopened, which frees
/// its partitions' memory.
inline constexpr std::size_t index_statements_max = 128;
/// The size of SQLite's page cache for each open search index.
inline constexpr std::size_t index_cache_kib = 256;

} // namespace caucus::limits
