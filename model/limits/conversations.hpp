// Limits for conversations, message id allocation and the outbox.
#pragma once

#include "support/version_marks.hpp"

#include <chrono>
#include <cstddef>
#include <cstdint>

namespace caucus::limits {

using namespace std::chrono_literals;

// -- limits per conversation --------------------------------------------------

/// Maximum commands awaiting a Raft commit. Exceeding the limit returns
/// `unavailable`.
inline constexpr std::size_t conversation_pending_max = 4096;
/// A user who left a chat group that is read-only for them may rejoin it only
/// once in this many hours. Further attempts return `forbidden`.
inline constexpr changed_limit read_only_return_hours{0, 3, 24};
/// The longest interval of slow mode. A longer one returns `bad_request`.
inline constexpr std::uint32_t slow_mode_s_max = 6 * 3600;
/// An idle conversation is evicted from memory after this time.
inline constinit auto conversation_idle_timeout = 60s;
/// How long an idempotency key (`cid`) deduplicates retries. Measured by a
/// per-shard clock that only Raft log entries advance (`log_clock`). That clock
/// never runs faster than real time, and runs slower if there are few writes.
inline constexpr auto dedupe_age_max = std::chrono::hours{24 * 7};
/// The age at which an idempotency key may be deleted from disk. Far above the
/// time for which the key is honoured (`dedupe_age_max`), so that replicas
/// agree even if they delete it at different times.
inline constexpr auto dedupe_disk_age_max = std::chrono::hours{24 * 30};
/// The most that one Raft log entry can advance the shard's deterministic clock
/// (`log_clock`), so that a jump in the system clock cannot expire all
/// idempotency keys.
inline constexpr auto log_step_max = std::chrono::minutes{1};

// -- read and delivery receipts -----------------------------------------------

/// After a conversation proposes read or delivery receipts to Raft, it pauses
/// to batch further receipts. The pause is this long for each member beyond the
/// first two, and at most `mark_pause_max`. Together with `deferral_tick`, the
/// pause must stay below 2 s.
inline constexpr auto mark_pause_per_member = 5ms;
inline constexpr auto mark_pause_max = 1250ms;
/// Maximum receipts per Raft command. A full batch is proposed immediately.
inline constinit std::size_t mark_batch_max = 512;
/// Maximum pending receipts per conversation. The other half of its queue stays
/// free for other commands. Exceeding the limit returns `unavailable`.
inline constexpr std::size_t marks_pending_max = conversation_pending_max / 2;

// -- streamed messages --------------------------------------------------------

/// Maximum JSON size of a streamed message's body. An append that would exceed
/// it returns `too_large`, and the stream stays open.
inline constexpr std::size_t stream_body_bytes_max = 64 * 1024;
/// Maximum unfinished streamed messages per conversation, and per author other
/// than an API client. The per-author limit is low enough that 12 authors
/// cannot exhaust the total. Exceeding either returns `too_large`.
inline constexpr std::size_t open_streams_max = 64;
inline constexpr changed_limit open_streams_per_author_max{8, 3, 5};
/// An unfinished streamed message stores its text in database rows of this many
/// bytes. Part of the storage format: never change it.
inline constexpr std::size_t stream_chunk_bytes = 512;
/// Maximum size of the appends to streamed messages that are batched into one
/// Raft command.
inline constexpr std::size_t append_batch_bytes_max = 32 * 1024;
/// Default and maximum of `--stream-silence`. A streamed message that receives
/// no text for this long is closed as `failed`.
inline constexpr std::chrono::seconds stream_silence = 60s;
inline constexpr std::chrono::seconds stream_silence_max = 1h;
/// How many times per idle timeout (`--stream-silence`) streamed messages are
/// checked for inactivity.
inline constexpr int silence_checks = 12;
/// Maximum unfinished streamed messages per shard that are monitored for
/// idleness at once. If there are more, they are checked round-robin, so an
/// idle stream takes longer to close.
inline constexpr std::size_t watched_streams_max = 1024;

// -- the sequencer and the outbox worker --------------------------------------

/// Maximum message ids that a conversation leases from the id generator
/// (sequencer) at once.
inline constinit std::uint32_t lease_ids_max = 64;
/// Unused message ids that a conversation has leased are discarded after this
/// time, which keeps their timestamps accurate. Tests that compare the
/// timestamps of two commands pause for 10 ms between them, so raise those
/// pauses together with this limit.
inline constexpr auto lease_age_max = 5ms;
/// Message ids contain a timestamp, and are reserved on disk this far ahead. A
/// restarted node waits up to this long, so that new ids are not in the future.
inline constexpr auto high_water_mark_lead = 1s;
/// Maximum cross-shard updates that one shard's transactional outbox has in
/// flight.
inline constinit std::size_t outbox_worker_window = 512;
/// Maximum cross-shard updates in flight from the transactional outboxes of all
/// shards together. Each busy shard is still guaranteed
/// `outbox_worker_window_min` updates.
inline constinit std::size_t outbox_worker_rows_max = 1024;
inline constinit std::size_t outbox_worker_window_min = 32;
inline constexpr auto outbox_worker_retry_min = 50ms;
inline constexpr auto outbox_worker_retry_max = 5s;

} // namespace caucus::limits
