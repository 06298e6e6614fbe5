// Back-pressure limits, which shield other users from those who cause an
// overload (docs/internals/decisions/0050-back-pressure.md).
#pragma once

#include <chrono>
#include <cstddef>

namespace caucus::limits {

using namespace std::chrono_literals;

// -- overload limits per node -------------------------------------------------

/// A node is overloaded once it has been at its limit of in-flight requests, or
/// has had a fan-out backlog, for this long. Shorter periods count as bursts.
inline constexpr auto overload_onset_time = 300ms;
/// Once an overload has lasted this long, the node also delays read and
/// delivery receipts.
inline constexpr auto overload_lasting_time = 1s;
/// The overload state ends this long after overload was last detected.
inline constexpr auto overload_hold_time = 1s;
/// During overload, a shard publishes online and offline changes only at this
/// interval.
inline constexpr auto overload_presence_interval = 10s;

// -- overload limits per socket -----------------------------------------------

/// Maximum WebSocket messages read ahead of the connection actor. Further input
/// stays in the socket. During overload, the limit is 1 for clients that have
/// conversation requests in flight.
inline constexpr std::size_t read_ahead_messages = 16;
/// A command that arrives this soon after the node rejected an earlier one was
/// probably already in transit, so the client is not penalised for ignoring
/// `retry_after_ms`.
inline constexpr auto rejection_grace_time = 100ms;
/// How many times a client may ignore `retry_after_ms` and be rejected again. A
/// few times are normal, because clients back off per conversation. Above this
/// limit, the node stops reading the socket for the retry delay.
inline constexpr std::size_t early_commands_max = 8;
/// When a client ignores retry delays, the node pauses reading from its socket.
/// Each further rejected command extends the pause, because one WebSocket
/// message can contain many commands. The cap is below the 3 s after which the
/// SDKs would reconnect.
inline constexpr auto read_pause_per_rejection = 50ms;
inline constexpr auto read_pause_max = 2s;
/// The node stops throttling reads from a client's socket after this long
/// without a rejected command.
inline constexpr auto read_throttle_time = 10s;

// -- overload limits per I/O thread -------------------------------------------

/// Maximum in-flight requests from one I/O thread to conversation actors, which
/// keeps mailboxes short. Above this limit, each connection may have only one
/// request in flight per conversation, and `connection_calls_min` in total.
inline constexpr std::size_t thread_calls_max = 2048;
inline constexpr std::size_t connection_calls_min = 4;
/// Once a connection's request has been queued for this long, further commands
/// for the same conversation return `rate_limited`.
inline constexpr auto call_wait_max = 500ms;

// -- overload limits per relay (the fan-out actor of an I/O thread) -----------

/// Maximum actor messages that a relay (an I/O thread's fan-out actor) dequeues
/// before yielding to connections. It must be able to drain its mailbox under
/// any load, because the mailbox is FIFO and so is not fair between
/// conversations.
inline constexpr std::size_t relay_messages_per_turn = 8192;
/// The target duration of one fan-out round ("turn"), including socket writes.
/// An event in a quiet conversation waits about three rounds. Shorter rounds
/// batch fewer events per write, and so cost more CPU.
inline constexpr auto fan_out_turn_time = 100ms;
/// Bounds on the deliveries per fan-out round. Remaining events wait in their
/// conversation's queue. The minimum keeps fan-out progressing even when the
/// thread is busy reading and rejecting commands.
inline constexpr std::size_t turn_deliveries_min = 8 * 1024;
inline constexpr std::size_t turn_deliveries_max = 128 * 1024;
/// The number of a conversation's events that are delivered together, even if
/// that exceeds the delivery limit of one fan-out round. One socket write costs
/// about as much as this many deliveries, so without batching, a very large
/// group would spend nearly all its time on writes.
inline constexpr std::size_t fan_out_quantum = 16;
/// When a conversation has had a fan-out backlog for this long, its actor is
/// signalled to slow down. The signal is repeated at this interval.
inline constexpr auto fan_out_report_interval = 200ms;
/// A conversation's actor is signalled to slow down in every fan-out round if
/// its backlog exceeds this many events plus four times the number recently
/// delivered.
inline constexpr std::size_t fan_out_flood_frames = 256;
/// Maximum total size of the events queued for fan-out. Above this limit, the
/// longest queue is replaced with its conversation's latest sequence number (a
/// `heads` event). If that is impossible, all connections are asked to resync.
inline constexpr std::size_t fan_out_bytes_max = 32 * 1024 * 1024;

// -- limits for a conversation under back-pressure ----------------------------

/// The fan-out backlog that a throttled conversation aims for, so that the
/// fan-out actor stays fully utilised.
inline constexpr auto fan_out_backlog_target = 200ms;
/// The longest time that a conversation pauses after one back-pressure signal
/// from a fan-out actor.
inline constexpr auto pacing_pause_max = 500ms;
/// A conversation stops throttling its messages this long after the last
/// back-pressure signal from a fan-out actor.
inline constexpr auto pacing_time = 2s;
/// A throttled conversation releases its queued messages in bursts at least
/// this far apart, because timers are expensive.
inline constexpr auto pacing_step = 10ms;
/// Maximum queueing delay for a new message or other event in a throttled
/// conversation. The shorter limit applies if the sender already has one
/// queued. Exceeding the limit returns `rate_limited`.
inline constexpr auto pacing_wait_busy_max = 500ms;
inline constexpr auto pacing_wait_max = 3s;

// -- limits for a replica whose state machine is lagging ----------------------

/// Maximum bytes of Raft log entries queued at the actor that applies them to
/// the state machine. This soft limit can be exceeded by one batch. Further
/// entries wait in the replica.
inline constexpr std::size_t applier_bytes_max = 1024 * 1024;
/// Maximum bytes of unapplied Raft log entries that a follower keeps in memory.
/// Further entries are reread from disk later.
inline constexpr std::size_t unapplied_bytes_max = 4 * 1024 * 1024;

} // namespace caucus::limits
