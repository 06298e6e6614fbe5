// Limits that keep overload away from those who do not cause it
// (docs/internals/decisions/0050-back-pressure.md).
#pragma once

#include <chrono>
#include <cstddef>

namespace caucus::limits {

using namespace std::chrono_literals;

// -- the node ----------------------------------------------------------------

/// It is overloaded once a window of calls has been full for this long, or a
/// relay has had more frames than fit into a turn. Anything shorter is a burst.
inline constexpr auto overload_onset_time = 300ms;
/// After this much overload, marks wait.
inline constexpr auto overload_lasting_time = 1s;
/// The overload ends this long after its last sign.
inline constexpr auto overload_hold_time = 1s;
/// Meanwhile, a shard announces who has come and gone only at this interval.
inline constexpr auto overload_presence_interval = 10s;

// -- one socket --------------------------------------------------------------

/// Messages that it reads before its connection has handled them. Under
/// overload it is one, unless the client waits for no answer. Beyond: they stay
/// in the socket.
inline constexpr std::size_t read_ahead_messages = 16;
/// A command that comes this soon after a refusal was probably on its way.
inline constexpr auto refusal_grace_time = 100ms;
/// Refused commands that came before `retry_after_ms` had passed. A client may
/// have a few, because it waits for each conversation by itself. Beyond: it is
/// not read for that time.
inline constexpr std::size_t early_commands_max = 8;
/// Each further refusal adds to the pause, because a message may hold many
/// commands. After 3 s without an answer, our clients would reconnect.
inline constexpr auto read_pause_per_refusal = 50ms;
inline constexpr auto read_pause_max = 2s;
/// After this long without a refusal, the client is like any other again.
inline constexpr auto read_throttle_time = 10s;

// -- the connections of one I/O thread ---------------------------------------

/// Their calls to conversations without an answer. Beyond: a connection has one
/// call under way for each conversation, and `connection_calls_min` in all.
/// This keeps the mailboxes short.
inline constexpr std::size_t thread_calls_max = 2048;
inline constexpr std::size_t connection_calls_min = 4;
/// How long its other calls wait. Beyond: further commands about the same
/// conversation get `rate_limited`.
inline constexpr auto call_wait_max = 500ms;

// -- one relay ---------------------------------------------------------------

/// Messages that it takes before the connections have their turn. It must empty
/// its mailbox, where no conversation can overtake, however busy they are.
inline constexpr std::size_t relay_messages_per_turn = 8192;
/// How long the deliveries of one turn should take, with their writes. A quiet
/// conversation waits about three turns. Shorter turns put fewer frames into
/// each write, so they cost more CPU.
inline constexpr auto fan_out_turn_time = 100ms;
/// Deliveries in one turn. Beyond: frames wait in their conversation's queue.
/// Without the minimum, reading and refusing commands could fill whole turns.
inline constexpr std::size_t turn_deliveries_min = 8 * 1024;
inline constexpr std::size_t turn_deliveries_max = 128 * 1024;
/// Frames of one conversation that are served together, even beyond the turn.
/// A socket's write costs about as much as so many deliveries. With one frame a
/// turn, a very large room would spend nearly all its time on writes.
inline constexpr std::size_t fan_out_quantum = 16;
/// A conversation whose frames have waited for this long without a break is
/// told to slow down, and again at this interval.
inline constexpr auto fan_out_report_interval = 200ms;
/// It is told at every turn if so many more frames wait than were served
/// lately.
inline constexpr std::size_t fan_out_flood_frames = 256;
/// Bytes of all frames that wait. Beyond: `heads` replaces the longest queue.
/// If that is not possible, all sessions get `resync`.
inline constexpr std::size_t fan_out_bytes_max = 32 * 1024 * 1024;

// -- one conversation that was told to slow down -----------------------------

/// The work that may wait in a relay, so that its turns are full.
inline constexpr auto fan_out_backlog_target = 200ms;
/// Longest pause that one report causes.
inline constexpr auto pacing_pause_max = 500ms;
/// Without a further report, the conversation is back at full speed after this.
inline constexpr auto pacing_time = 2s;
/// Shortest pause between two bursts of entries, because timers are expensive.
inline constexpr auto pacing_step = 10ms;
/// How long an entry may have to wait, if another one of its sender waits
/// already, and if not. Beyond: `rate_limited`.
inline constexpr auto pacing_wait_busy_max = 500ms;
inline constexpr auto pacing_wait_max = 3s;

// -- one replica whose applier is slow ---------------------------------------

/// Bytes sent to the applier and not yet applied. The last job may double them.
/// Beyond: entries wait in the replica.
inline constexpr std::size_t applier_bytes_max = 1024 * 1024;
/// Bytes of the entries that wait in a follower. Beyond: they wait on disk, and
/// are read again.
inline constexpr std::size_t unapplied_bytes_max = 4 * 1024 * 1024;

} // namespace caucus::limits
