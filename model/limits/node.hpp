// Limits of one node, its disk and its operators.
#pragma once

#include "model/limits/clients.hpp"
#include "model/limits/cluster.hpp"

#include <chrono>
#include <cstddef>
#include <cstdint>

namespace caucus::limits {

using namespace std::chrono_literals;

// -- one node ----------------------------------------------------------------

/// Open connections, or fewer with too few files or little memory. Beyond: 503.
inline constexpr std::size_t connections_max = 200'000;
/// Open files that clients' sockets must leave free, mainly for the store.
inline constexpr std::size_t files_reserve = 512;
/// If the process may open fewer files than this, the node does not start.
inline constexpr std::size_t files_min = 256;
/// Tables that RocksDB keeps open at most. Beyond: the least used are closed.
inline constexpr std::size_t store_files_max = 4096;
/// TLS handshakes under way on one I/O thread. Beyond: the oldest is cut.
inline constexpr std::size_t tls_handshakes_max = 256;
/// Bytes of an HTTP request's body, with room for the longest streamed message
/// in `msg.import`. Beyond: 413.
inline constexpr std::size_t http_body_bytes_max = 128 * 1024;
/// Bytes of its header, with the cookies of the whole host. Beyond: 431.
inline constexpr std::size_t http_header_bytes_max = 32 * 1024;
/// Time for one HTTP request to arrive. Beyond: the socket is closed.
inline constexpr auto http_timeout = 30s;
/// The body of a login, and of any request without a token: its bytes, and the
/// time for them to arrive. Beyond: 413, or the socket is closed.
inline constexpr std::size_t small_body_bytes_max = 8 * 1024;
inline constexpr auto small_body_timeout = 5s;
/// Pause before the listener tries again when the process has no file left.
inline constexpr auto accept_backoff = 100ms;
/// Messages that an actor handles before others have their turn.
inline constexpr std::size_t actor_messages_per_turn = 64;
/// Actors that one I/O thread runs before it writes to its sockets.
inline constexpr std::size_t actors_per_burst = 64;
/// How long a log line waits for more events of its kind, and the shortest time
/// between two such lines. Events in between go into the next line.
inline constexpr auto event_gather = 2s;
inline constexpr auto event_repeat_min = 10s;
/// Shortest time between two equal warnings about the clock.
inline constexpr auto clock_warning_interval = 10min;

// -- the disk -----------------------------------------------------------------

/// How often the node checks its disk.
inline constexpr auto disk_look_interval = 250ms;
/// If a write takes this long, the node hands over the groups that it leads.
inline constexpr std::chrono::milliseconds disk_slow = 1s;
/// Such a node leads again after its writes have taken less than `disk_well`
/// for `disk_recovery_min`. That time doubles, up to the maximum, each time the
/// disk is slow again within `disk_relapse_time`.
inline constexpr std::chrono::milliseconds disk_well = 250ms;
inline constexpr std::chrono::milliseconds disk_recovery_min = 2s;
inline constexpr std::chrono::milliseconds disk_recovery_max = 5min;
inline constexpr std::chrono::milliseconds disk_relapse_time = 10min;
/// If a write has been pending for this long, the node is not ready.
inline constexpr std::chrono::milliseconds disk_stalled = 10s;
/// The default of --min-free: this share of the disk or this many bytes,
/// whichever is less. Below it, clients' writes are refused (`unavailable`).
inline constexpr std::uint64_t min_free_percent = 5;
inline constexpr std::uint64_t min_free_bytes = 2ULL << 30;
/// Uploads leave this many times --min-free, so that they cannot stop messages.
/// Below it: 503.
inline constexpr std::uint64_t upload_min_free_factor = 2;
/// With less than this, or than a quarter of --min-free, the node writes
/// nothing, not even to take something away: a failed write would end it.
inline constexpr std::uint64_t free_bytes_min = 256 * 1024 * 1024;

// -- the curves of the admin page ---------------------------------------------

/// How often each node sends a sample to all others.
inline constexpr std::chrono::seconds activity_step{10};
/// How long a point waits for the samples of other nodes before it is shown.
inline constexpr std::chrono::seconds activity_delay{2};
/// How long a node keeps the samples, in memory. Beyond: the oldest go.
inline constexpr std::chrono::hours activity_time{24};
/// Points in one answer. Beyond: each point joins several steps.
inline constexpr std::int64_t activity_points = 360;
/// Buckets of a sample's histogram. Beyond: they are ignored.
inline constexpr std::size_t activity_buckets_max = 32;

// -- operators ----------------------------------------------------------------

/// How long an operator's token is valid: the default, and the longest time.
inline constexpr std::chrono::minutes admin_token_default{10};
inline constexpr std::chrono::minutes admin_token_max{24 * 60};
/// Time for the controller to answer. Beyond: `timeout`, outcome unknown.
inline constexpr auto admin_timeout = command_timeout;
/// How often `caucus admin` asks again while it waits.
inline constexpr std::chrono::seconds admin_poll{1};
/// Time for a node to tell the state of a replica or a delivery. Beyond: it
/// counts as down. A request has up to three such steps.
inline constexpr std::chrono::seconds diagnosis_step_time{5};
/// Time for a replica to persist and apply what its leader has. Beyond: a
/// follower counts as behind, and a leader's shard as stalled. Two such waits
/// must fit into the 9 s that `caucus admin status` takes at most.
inline constexpr std::chrono::seconds replica_lag_max{3};
/// The longest pause between two looks at a replica during that time.
inline constexpr std::chrono::milliseconds replica_lag_poll{250};
/// How often a node surveys the replicas: for /metrics, and after its start
/// until it has caught up.
inline constexpr std::chrono::seconds health_interval{10};
inline constexpr std::chrono::milliseconds catch_up_interval{500};
/// How long a starting node that reaches most nodes waits for the others.
/// Beyond: it becomes ready without the shards that have no majority.
inline constexpr std::chrono::seconds start_patience{10};
/// The token of `--metrics-token-file`. A shorter one is refused.
inline constexpr std::size_t metrics_token_bytes_min = 16;
/// How old the sizes of the store and the disk in /metrics may be.
inline constexpr std::chrono::seconds store_sizes_interval{2};
/// An operator waits this long for a backup. Beyond: `timeout`, but it goes on.
inline constexpr std::chrono::minutes backup_time{10};
/// Copies of stores in one restore. Beyond: it is refused.
inline constexpr std::size_t restore_copies_max = node_count_max;
/// Bytes of a folder's name, a setting's name and value. Beyond: refused.
inline constexpr std::size_t admin_dir_bytes_max = 4096;
inline constexpr std::size_t setting_name_bytes_max = 80;
inline constexpr std::size_t setting_value_bytes_max = 64 * 1024;

} // namespace caucus::limits
