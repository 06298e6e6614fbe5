// Limits of the scrub, which verifies a node's data at rest.
#pragma once

#include <chrono>
#include <cstddef>

namespace caucus::limits {

/// The time from the end of one scrub to the start of the next, and how often
/// a node checks whether that time has passed.
inline constexpr std::chrono::days scrub_interval{7};
inline constexpr std::chrono::minutes scrub_poll{1};
/// A scrub pauses after each step, so that it reads at most this much.
inline constexpr std::size_t scrub_bytes_per_second = 16 * 1024 * 1024;
inline constexpr std::size_t manual_scrub_bytes_per_second = 128 * 1024 * 1024;
/// One step reads about this much, or one SST file.
inline constexpr std::size_t scrub_step_bytes = 1024 * 1024;
/// Each upload counts as at least this much, which limits the rate of requests
/// to a bucket.
inline constexpr std::size_t scrub_upload_bytes_min = 128 * 1024;
/// After this many uploads in a row that cannot be read, a scrub skips the
/// remaining uploads, and reports them as not checked.
inline constexpr int scrub_upload_failures_max = 3;
/// One step verifies this many blocks of a search index, of about 2 KB each.
inline constexpr std::size_t scrub_step_index_blocks = 256;
/// How long a comparison of replicas waits for a commit or a response, or for a
/// replica to reach the log index. The shard is then reported as not compared.
inline constexpr std::chrono::seconds scrub_response_timeout{10};
/// How often a comparison asks whether a replica has reached the log index.
inline constexpr std::chrono::milliseconds scrub_replica_poll{20};
/// A purge cancels a comparison. After this many attempts, the shard is
/// reported as not compared.
inline constexpr int scrub_attempts_max = 3;
/// A scrub names at most this many damaged uploads. Once they are restored or
/// deleted, the next scrub names more.
inline constexpr std::size_t scrub_named_uploads_max = 20;
/// The stored description of database corruption is truncated to this length.
inline constexpr std::size_t corruption_text_bytes_max = 300;

} // namespace caucus::limits
