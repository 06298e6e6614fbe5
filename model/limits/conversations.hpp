// Limits of conversations, the sequencer and the outbox.
#pragma once

#include "support/version_marks.hpp"

#include <chrono>
#include <cstddef>
#include <cstdint>

namespace caucus::limits {

using namespace std::chrono_literals;

// -- one conversation --------------------------------------------------------

/// Commands that wait for a commit. Beyond: `unavailable`, retry.
inline constexpr std::size_t conversation_pending_max = 4096;
/// A former member who cannot write may come back once in this time.
/// Beyond: `forbidden`.
inline constexpr changed_limit read_only_return_hours{0, 3, 24};
/// Idle time after which a conversation leaves memory.
inline constexpr auto conversation_idle_timeout = 60s;
/// Age at which a `cid` may be used again, by the clock of the shard's log.
/// That clock is never faster than real time, and slower if little is written.
inline constexpr auto dedupe_age_max = std::chrono::hours{24 * 7};
/// Age at which a `cid` may leave the disk. Far above `dedupe_age_max`, so that
/// replicas that drop it at different times still agree.
inline constexpr auto dedupe_disk_age_max = std::chrono::hours{24 * 30};
/// One entry advances the clock of a log by at most this much, so that a system
/// clock that jumps by days does not make every `cid` old.
inline constexpr auto log_step_max = std::chrono::minutes{1};

// -- marks --------------------------------------------------------------------

/// After a conversation has proposed marks, further ones gather for this long
/// for each member beyond two, and at most for `mark_pause_max`.
inline constexpr auto mark_pause_per_member = 5ms;
inline constexpr auto mark_pause_max = 1500ms;
/// Marks in one command of the log. So many do not wait for the pause to end.
inline constexpr std::size_t mark_batch_max = 512;
/// Marks of a conversation without an outcome. The rest of its room is for
/// other commands. Beyond: `unavailable`, retry.
inline constexpr std::size_t marks_pending_max = conversation_pending_max / 2;

// -- streamed messages --------------------------------------------------------

/// Bytes of the whole body, as JSON. Beyond: `too_large`, and it stays open.
inline constexpr std::size_t stream_body_bytes_max = 64 * 1024;
/// Open messages in one conversation, and those of one author who is no
/// service: a dozen authors leave some. Beyond: `too_large`.
inline constexpr std::size_t open_streams_max = 64;
inline constexpr changed_limit open_streams_per_author_max{8, 3, 5};
/// Text in one row of an open message. On disk: never change it.
inline constexpr std::size_t stream_chunk_bytes = 512;
/// Appends that one command of the log joins. Beyond: the next command.
inline constexpr std::size_t append_batch_bytes_max = 32 * 1024;
/// Time without an append (`--stream-silence`). Beyond: the message fails.
inline constexpr std::chrono::seconds stream_silence = 60s;
inline constexpr std::chrono::seconds stream_silence_max = 1h;
/// How often in that time a node looks for silent writers.
inline constexpr int silence_checks = 12;
/// Open messages of one shard that a node watches at once. Beyond: they take
/// turns, so a silent one is closed later.
inline constexpr std::size_t watched_streams_max = 1024;

// -- the sequencer and the outbox worker --------------------------------------

/// Ids in one lease.
inline constexpr std::uint32_t lease_ids_max = 64;
/// Age at which unused ids of a lease are dropped, so that `ts` stays true.
/// Tests that compare the timestamps of two commands pause for 10 ms between
/// them, so raise those pauses together with this limit.
inline constexpr auto lease_age_max = 5ms;
/// How far the durable limit of ids is ahead of the clock. A restart waits at
/// most this long, so that its ids do not lie in the future.
inline constexpr auto sequencer_horizon = 1s;
/// Outbox rows of one shard that the outbox worker works on at a time.
inline constexpr std::size_t outbox_worker_window = 512;
/// The same for all shards together. Each busy shard may have at least
/// `outbox_worker_window_min`, even beyond this.
inline constexpr std::size_t outbox_worker_rows_max = 1024;
inline constexpr std::size_t outbox_worker_window_min = 32;
inline constexpr auto outbox_worker_retry_min = 50ms;
inline constexpr auto outbox_worker_retry_max = 5s;

} // namespace caucus::limits
