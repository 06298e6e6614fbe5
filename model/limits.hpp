// Every limit of a node, and what happens beyond it.
// long: one list.
#pragma once

#include "model/backend_limits.hpp"
#include "model/share_limits.hpp"

#include <chrono>
#include <cstddef>
#include <cstdint>

namespace caucus::limits {

using namespace std::chrono_literals;

// -- the shape of the cluster: never change once data exists -----------------

/// Shards: partitions of conversations and of users.
inline constexpr std::uint16_t shard_count = 64;
/// The shards and the control group.
inline constexpr std::uint16_t group_count = shard_count + 1;
/// Nodes that a Snowflake's 10 bits can tell apart.
inline constexpr std::uint16_t node_count_max = 1024;

// -- strings and lists from clients. Beyond: `bad_request`, or as stated ------

inline constexpr std::size_t user_bytes_max = 64;
inline constexpr std::size_t name_bytes_max = 128; // display name
inline constexpr std::size_t password_bytes_min = 8;
inline constexpr std::size_t password_bytes_max = 256;
inline constexpr std::size_t conv_bytes_max = 160;
inline constexpr std::size_t cid_bytes_max = 64;
inline constexpr std::size_t title_bytes_max = 256;
inline constexpr std::size_t device_bytes_max = 64;
inline constexpr std::size_t agent_bytes_max = 128;
inline constexpr std::size_t token_bytes_max = 4096;
inline constexpr std::size_t mentions_max = 50;
/// Enough for every emoji: the longest one, two people who kiss, has 35.
inline constexpr std::size_t reaction_bytes_max = 48;
/// People whom one command adds to a group, removes, or gives a role.
inline constexpr std::size_t people_change_max = 100;
/// Contacts of one user. Beyond: `too_large`.
inline constexpr std::size_t contacts_max = 1000;
/// Users and groups whose presence a session watches. Beyond: `too_large`.
inline constexpr std::size_t watches_max = 100;
inline constexpr std::size_t group_watches_max = 20;
/// Bytes of a message's body. Beyond: `too_large`.
inline constexpr std::size_t body_bytes_max = 16 * 1024;
/// Different reactions on a message, and people who react. Beyond: `too_large`.
inline constexpr std::size_t reactions_max = 20;
inline constexpr std::size_t reaction_users_max = 500;
/// Pinned messages of one conversation. Beyond: `too_large`.
inline constexpr std::size_t pins_max = 50;
/// People in one group. Beyond: `too_many_members`.
inline constexpr std::size_t members_max = 5000;
/// Above this a group is large: no read receipts, presence in batches.
inline constexpr std::size_t small_group_members_max = 100;
/// New members of a large group who are kept in a second list, and frames sent
/// to both lists. Beyond: the group makes one new list of everybody.
inline constexpr std::size_t latecomers_max = 100;
/// Large groups whose sessions a relay remembers. Beyond: it looks again later.
inline constexpr std::size_t relay_groups_max = 64;
/// Conversations in the `since` of one `hello` or `sync`.
inline constexpr std::size_t since_max = 1000;

// -- pages: a larger `limit` is lowered to these values -----------------------

inline constexpr std::size_t history_page_max = 100;
inline constexpr std::size_t history_page_default = 50;
inline constexpr std::size_t list_page_max = 100;
/// Bytes of the rows of one page, as JSON. Beyond: the page ends early, but it
/// has at least one row.
inline constexpr std::size_t page_bytes_max = 256 * 1024;
inline constexpr std::size_t sync_messages_max = 500;
inline constexpr std::size_t sync_bytes_max = 512 * 1024;
/// Conversations that one `sync` looks at. Beyond: the page ends, even if it is
/// empty. Only back ends can put a user into so many.
inline constexpr std::size_t sync_conversations_max = 10'000;
/// Newest messages that `sync` sends of a conversation that is not in `since`.
inline constexpr std::size_t sync_unknown_messages_max = 50;
/// Pages that wait for one reader. Beyond: `unavailable` for the busiest user.
inline constexpr std::size_t reads_waiting_max = 4096;
/// How long a page waits for its turn. Beyond: `unavailable`, and no read.
inline constexpr auto read_wait_max = 5s;
/// After `unavailable` a client returns after a random time between these two,
/// so that clients that were refused together do not return together.
inline constexpr auto unavailable_wait_min = 500ms;
inline constexpr auto unavailable_wait_max = 1500ms;

// -- one connection ----------------------------------------------------------

/// Bytes of a WebSocket message from a client. Beyond: close code 1009.
inline constexpr std::size_t frame_bytes_max = 64 * 1024;
/// Commands in one array frame. Beyond: `bad_request` for each further one.
inline constexpr std::size_t frame_commands_max = 64;
/// Nesting of JSON in a command, and its fields. Beyond: `bad_request`.
inline constexpr std::size_t json_depth_max = 32;
inline constexpr std::size_t json_fields_max = 32;
/// Bytes that may wait for a socket. Beyond: messages wait as heads only.
inline constexpr std::size_t outbox_bytes_max = 256 * 1024;
/// Frames that the node sends in one array, and their bytes. Beyond: a new one.
inline constexpr std::size_t coalesce_frames_max = 64;
inline constexpr std::size_t coalesce_bytes_max = 64 * 1024;
/// The newest marks, typing and presence for a slow reader. Beyond: dropped.
inline constexpr std::size_t outbox_latest_max = 256;
/// Bytes that may wait for a socket, replies included. Beyond: the node reads
/// nothing more from the client until half of them have left.
inline constexpr std::size_t outbox_pause_bytes = 512 * 1024;
/// Conversations whose heads wait for a slow reader. Beyond: close `stalled`.
inline constexpr std::size_t outbox_heads_max = 1000;
/// Commands without an answer yet, and those among them whose answer is a page.
/// The second limit, `outbox_pause_bytes` and the size of a page bound the
/// memory for a client that does not read. Beyond: `too_many_in_flight`.
inline constexpr std::size_t in_flight_max = 256;
inline constexpr std::size_t pages_in_flight_max = 4;
/// Commands that wait for the answer to `hello`. Beyond: `too_many_in_flight`.
inline constexpr std::size_t commands_behind_hello_max = 64;
/// Commands of one connection, as a token bucket. Beyond: `rate_limited`.
inline constexpr double commands_per_second = 2000;
inline constexpr double commands_burst = 4000;
/// Frames that are neither JSON nor CBOR. Beyond: close `abusive`.
inline constexpr std::uint32_t bad_frames_max = 20;
/// Time for a TLS handshake on the client port. Beyond: the socket is closed.
inline constexpr auto tls_handshake_timeout = 10s;
/// Time to say `hello`. Beyond: close `hello_timeout`.
inline constexpr auto hello_timeout = 10s;
/// Longest time between two pings. Two unanswered pings end the session.
inline constexpr auto ping_interval = 25s;
/// The node closes a session whose client reads nothing for this long.
inline constexpr auto stalled_reader_timeout = 60s;
/// Time for the client to answer a close. Beyond: the node cuts the socket.
inline constexpr auto close_timeout = 5s;
/// Time to answer a command. Beyond: `timeout`, and the client may try again.
inline constexpr auto command_timeout = 15s;
/// How long the node retries a command, and its pauses. Beyond: `unavailable`.
inline constexpr auto command_retry_time = 10s;
inline constexpr auto command_retry_min = 50ms;
inline constexpr auto command_retry_max = 500ms;
/// Time from a command to its answer `conv_not_found`. It is the same whether
/// the conversation exists or not, so that a stranger cannot find out. It must
/// be longer than the check takes.
inline constexpr auto not_found_time = 100ms;
/// Clients that may have missed something call `sync` within this time. A
/// thread with many clients adds time, so that only this many call in a second.
inline constexpr auto resync_spread = 2s;
inline constexpr std::int64_t resync_per_second = 5000;

// -- one user and one address. `client_limits` has what the operator chose ----

/// Work per second that one user may cause on this node, in the units of
/// `quota_cost`. Beyond: `rate_limited`.
inline constexpr std::uint32_t user_commands_per_second = 4000;
/// Bytes that one user may write in a day (UTC). Beyond: `quota_exceeded`.
inline constexpr std::uint64_t user_bytes_per_day = 2ULL << 30;
/// Connections and HTTP commands of one user to this node. Beyond: `crowded`.
inline constexpr std::uint32_t connections_per_user = 100;
/// From one IPv4 address or IPv6 /64: connections, new ones in a second, and
/// requests with a password. Beyond: HTTP 429.
inline constexpr std::uint32_t connections_per_address = 5000;
inline constexpr std::uint32_t connects_per_second = 200;
inline constexpr std::uint32_t logins_per_minute = 60;
/// After a pause, a client may use the limits of this many seconds at once.
inline constexpr double burst_seconds = commands_burst / commands_per_second;
/// The day's bytes are divided into this many parts. A node reports each used
/// part to the user's shard, so a user may exceed the limit by one per node.
inline constexpr std::uint64_t user_bytes_parts = 64;
/// A node may forget this many unreported bytes after their user has left.
inline constexpr std::uint64_t bytes_forgotten_max = 64 * 1024;
/// How long a user with too many connections should wait before a new one.
inline constexpr auto crowded_wait = 5s;
/// Users, and addresses, that a node counts. Beyond: new ones have no limit.
inline constexpr std::size_t counted_max = 500'000;
/// The node drops idle counts after this many new ones. If more than this
/// remain, it waits for as many new ones as remained.
inline constexpr std::size_t counted_sweep_min = 1024;
/// Networks or origins in one option. Beyond: the node does not start.
inline constexpr std::size_t option_values_max = 64;

// -- passwords, tokens and invitations ----------------------------------------

/// How long a token is valid.
inline constexpr auto token_lifetime = std::chrono::hours{24 * 7};
/// Revocations that an I/O thread remembers, for a `hello` whose token was
/// checked just before it was revoked. Beyond: the oldest is forgotten.
inline constexpr std::size_t revocations_kept_max = 1024;
/// Tokens of one user that were revoked one by one. Beyond: all are revoked.
/// Never change this once data exists: all replicas must count alike.
inline constexpr std::size_t ended_tokens_max = 64;
/// Passwords of strangers, and of logged-in users, that wait to be hashed.
/// Beyond: whoever has most of them gets `unavailable` for the newest one.
inline constexpr std::size_t passwords_waiting_max = 256;
/// How long a password waits at most. Beyond: `unavailable`.
inline constexpr auto password_turn_time = 15s;
/// Bytes of a password as it was typed. The form that is hashed can be up to
/// four times shorter. Beyond: the password is wrong, or refused.
inline constexpr std::size_t password_typed_bytes_max = 1024;
/// Wrong passwords for one user that an address may send without a pause. Each
/// further one doubles the pause; a try during the pause is `rate_limited`.
inline constexpr std::uint32_t wrong_passwords_free = 5;
inline constexpr auto wrong_password_pause_min = 1s;
inline constexpr auto wrong_password_pause_max = 60s;
/// The same for all addresses together. Beyond: one for each address.
inline constexpr std::uint32_t wrong_passwords_crowd = 50;
/// Wrong passwords are forgotten this long after the last one.
inline constexpr auto wrong_passwords_kept = 15min;
/// Pairs of user and address that are counted. Beyond: some pair is forgotten.
inline constexpr std::size_t wrong_passwords_max = 64 * 1024;
/// How long an invitation is valid: the default, and the longest time.
inline constexpr auto invitation_default = std::chrono::days{7};
inline constexpr auto invitation_max = std::chrono::days{365};
/// External issuers, the keys of each, and a file's bytes. Beyond: no start.
inline constexpr std::size_t jwt_issuers_max = 16;
inline constexpr std::size_t jwt_keys_max = 16;
inline constexpr std::size_t jwt_file_bytes_max = 256 * 1024;
/// How far an external issuer's clock may be ahead of ours.
inline constexpr auto jwt_clock_skew = 60s;

// -- one node ----------------------------------------------------------------

/// Open connections, or fewer if the process has too few files. Beyond: 503.
inline constexpr std::size_t connections_max = 200'000;
/// Open files that clients' sockets must leave free, mainly for the store.
inline constexpr std::size_t files_reserve = 512;
/// If the process may open fewer files than this, the node does not start.
inline constexpr std::size_t files_min = 256;
/// Tables that RocksDB keeps open at most. Beyond: the least used are closed.
inline constexpr std::size_t store_files_max = 4096;
/// TLS handshakes under way on one I/O thread. Beyond: the oldest is cut.
inline constexpr std::size_t tls_handshakes_max = 256;
/// Bytes of an HTTP request's body. Beyond: 413.
inline constexpr std::size_t http_body_bytes_max = 64 * 1024;
/// Bytes of its header, with the cookies of the whole host. Beyond: 431.
inline constexpr std::size_t http_header_bytes_max = 32 * 1024;
/// Time for one HTTP request to arrive. Beyond: the socket is closed.
inline constexpr auto http_timeout = 30s;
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
/// Shortest time between two warnings that the clock is behind message ids.
inline constexpr auto clock_warning_interval = 10min;

// -- one conversation --------------------------------------------------------

/// Commands that wait for a commit. Beyond: `unavailable`, retry.
inline constexpr std::size_t conversation_pending_max = 4096;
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

// -- presence ----------------------------------------------------------------

/// Time from a user's last session to `offline`: enough to reload a page.
inline constexpr auto presence_linger = 1s;
/// People who are told about one user's presence. Sessions that watch the user
/// with `presence.watch` do not count. Beyond: the others are not told.
inline constexpr std::size_t presence_peers_max = 2000;
/// Members of a user's groups that one node reads to find these people. Beyond:
/// members of further groups are not told.
inline constexpr std::size_t presence_members_max = 16'000;
/// The watchers of a group get one event with all changes of this time.
inline constexpr auto presence_batch_time = 1s;
/// Members in one such event. Beyond: the rest is in the next one.
inline constexpr std::size_t presence_batch_max = 500;
/// Attempts, two or three a second, to find out who sees a user's presence
/// while a shard has no leader. Beyond: only the people known so far are told.
inline constexpr int presence_peer_tries_max = 60;
/// Attempts to find out who is online for a new session, with growing pauses of
/// 14 s in all. Beyond: it learns that from `conv.members` and from changes.
inline constexpr int presence_greeting_tries_max = 7;
/// How long a new leader waits for the sessions of all nodes.
inline constexpr auto presence_recovery = 5s;
/// Users that a new leader sets to offline per `shard_tick`: each is a command.
inline constexpr std::size_t presence_gone_per_tick = 100;
/// Names in one page of the users who were online under the last leader.
inline constexpr std::size_t online_page_max = 1000;

// -- push notifications -------------------------------------------------------

/// Devices of one user. Beyond: `too_large`.
inline constexpr std::size_t push_devices_max = 20;
/// Bytes of a device's address and a webhook's secret. Beyond: `bad_request`.
inline constexpr std::size_t push_target_bytes_max = 2048;
inline constexpr std::size_t push_secret_bytes_max = 128;
inline constexpr std::size_t push_secret_bytes_min = 16;
/// Time from a message to the first check of who lacks it. By then connected
/// clients have confirmed it, and messages in a row become one push.
inline constexpr auto push_delay = 1s;
/// A conversation pauses this long for each member that it told of news: each
/// costs a log entry, and thousands of a busy group may be away.
inline constexpr auto push_member_rest = 20ms;
/// How long the node waits for an online user to confirm a message, as the
/// connection may be lost unnoticed. Then the message counts as received.
inline constexpr auto push_patience = 90s;
/// How often the node checks such a user in the meantime.
inline constexpr auto push_recheck = 5s;
/// Rows read from a shard, and members of a conversation told, at a time.
inline constexpr std::size_t push_page = 64;
/// Pushes that a node works on or will try again. Beyond: they wait on disk.
inline constexpr std::size_t push_jobs_max = 4096;
/// How many of them may wait for another try, so that a failing service does
/// not hold up the others. Beyond: a push that fails is given up at once.
inline constexpr std::size_t push_waiting_max = push_jobs_max / 2;
/// Requests under way. Each uses a socket or two. Beyond: they wait.
inline constexpr std::size_t push_requests_max = 64;
/// Requests for one user, whose devices may all be dead. One push to many
/// devices may exceed this. Beyond: the user's other conversations wait.
inline constexpr std::size_t push_user_requests_max = 8;
/// Pauses between tries, and tries. Beyond: given up until the next message.
inline constexpr auto push_retry_min = 2s;
inline constexpr auto push_retry_max = 30min;
inline constexpr std::uint32_t push_tries_max = 16;
/// Time for one request, and the bytes that are read of its answer.
inline constexpr auto push_timeout = 15s;
inline constexpr std::size_t push_answer_bytes_max = 16 * 1024;
/// Given-up pushes that an operator can still see. Beyond: the oldest goes.
inline constexpr std::size_t push_dead_max = 100;

// -- one shard ----------------------------------------------------------------

/// How often a shard looks for idle conversations and users without a session.
inline constexpr auto shard_tick = 1s;
/// Commands in one Raft entry, and their bytes.
inline constexpr std::size_t batch_commands_max = 256;
inline constexpr std::size_t batch_bytes_max = 256 * 1024;
/// While this many entries wait for a commit, further commands are batched.
inline constexpr std::size_t batches_in_flight_max = 2;
/// Commands that wait for a batch. Beyond: `unavailable`, retry.
inline constexpr std::size_t shard_pending_max = 16 * 1024;
/// Log entries that stay after a snapshot, for followers that were away, and
/// their bytes. A follower that needs older ones gets a whole snapshot.
inline constexpr std::uint64_t log_trailing_entries = 16 * 1024;
inline constexpr std::uint64_t log_trailing_bytes = 64 * 1024 * 1024;
/// The same without followers. A short log makes a single node start faster.
inline constexpr std::uint64_t log_trailing_entries_alone = 1024;
/// How long even more of the log stays for a follower that is catching up.
inline constexpr auto log_keep_time = 10min;
/// A follower whose log has not grown for this long is not catching up.
inline constexpr auto log_keep_patience = 30s;
/// A snapshot is due after this many entries, or after this many bytes.
inline constexpr std::uint64_t snapshot_every_entries = 8192;
inline constexpr std::uint64_t snapshot_every_bytes = 32 * 1024 * 1024;
/// Bytes that one read of the log returns, for recovery and for a follower.
inline constexpr std::size_t log_read_bytes_max = 4 * 1024 * 1024;
inline constexpr std::size_t follower_read_bytes_max = 1024 * 1024;
/// Such reads kept for followers. Beyond: the least recently used one goes.
inline constexpr std::size_t follower_reads_max = 4;
/// They are dropped when no follower has asked for them for this long.
inline constexpr auto follower_reads_idle = 5s;
/// Bytes of applied entries that stay in memory for followers.
inline constexpr std::size_t log_window_bytes_max = 512 * 1024;
/// A replica checks its log at least this often, even if it is idle.
inline constexpr auto replica_tick_max = 5s;
/// Decoded rows that apply keeps. Beyond: the least recently used ones go.
inline constexpr std::size_t apply_conversations_max = 32 * 1024;
inline constexpr std::size_t apply_members_max = 64 * 1024;
/// A new leader tells clients the heads of conversations in this many entries
/// at the end of its log. Beyond this many conversations: everybody resyncs.
inline constexpr std::uint64_t takeover_entries = 128;
inline constexpr std::size_t takeover_heads_max = 1000;

// -- snapshots (docs/reference/storage_format.md) -----------------------------

/// Bytes of rows after which a chunk ends. Its last row may exceed them.
inline constexpr std::size_t snapshot_chunk_bytes = 1024 * 1024;
/// A larger chunk is refused. This leaves room for the largest last row.
inline constexpr std::size_t snapshot_chunk_bytes_max = 4 * 1024 * 1024;
/// Speed at which a node fetches snapshots, so that clients are not held up.
inline constexpr std::size_t snapshot_bytes_per_second = 32 * 1024 * 1024;
/// Frozen states that a node keeps for others. Beyond: others ask again later.
inline constexpr std::size_t snapshot_frozen_max = 8;
/// A frozen state keeps deleted rows on disk, so the node drops it when it has
/// been unread for `snapshot_idle_max` or is older than `snapshot_age_max`.
inline constexpr auto snapshot_idle_max = 30s;
inline constexpr auto snapshot_age_max = std::chrono::minutes{10};
/// Time to answer a request for a chunk, and to give up without a new chunk.
inline constexpr auto snapshot_chunk_timeout = 5s;
inline constexpr auto snapshot_stall_max = 30s;
/// Pause before a chunk is asked for again.
inline constexpr auto snapshot_retry = 500ms;
/// How often a node looks for states to drop and tables to delete.
inline constexpr auto snapshot_tick = 1s;

// -- Raft (docs/internals/raft_engine.md) -------------------------------------

inline constexpr auto raft_heartbeat = 200ms;
/// The engine waits up to twice as long. A dead leader is replaced within 3 s.
inline constexpr auto raft_election = 1000ms;
inline constexpr auto raft_tick = 10ms;
/// A leader sends a snapshot again if it hears nothing of it for this long.
inline constexpr auto raft_install_timeout = 2s;
/// A server's timer never fires sooner than this after its last step.
inline constexpr auto raft_timer_min = 5ms;
/// Entries submitted and not committed yet. Beyond: refused.
inline constexpr std::uint64_t raft_uncommitted_max = 64;
/// Entries on their way to one follower. Beyond: they wait for an answer.
inline constexpr unsigned raft_inflight_entries_max = 64;
/// Bytes of entries in one message. Beyond: the rest goes in the next one.
inline constexpr std::size_t raft_message_bytes_max = 1024 * 1024;
/// Entries that a standby may lack when it becomes a voter. Beyond: refused.
inline constexpr std::uint64_t raft_promotion_lag_max = 64;

// -- the sequencer and the courier --------------------------------------------

/// Ids in one lease.
inline constexpr std::uint32_t lease_ids_max = 64;
/// Age at which unused ids of a lease are dropped, so that `ts` stays true.
inline constexpr auto lease_age_max = 5ms;
/// How far the durable limit of ids is ahead of the clock. A restart waits at
/// most this long, so that its ids do not lie in the future.
inline constexpr auto sequencer_horizon = 1s;
/// Outbox rows of one shard that the courier works on at a time.
inline constexpr std::size_t courier_window = 512;
/// The same for all shards together. Each busy shard may have at least
/// `courier_window_min`, even beyond this.
inline constexpr std::size_t courier_rows_max = 1024;
inline constexpr std::size_t courier_window_min = 32;
inline constexpr auto courier_retry_min = 50ms;
inline constexpr auto courier_retry_max = 5s;

// -- links between nodes ------------------------------------------------------

/// Items in one batch of a link, and their bytes.
inline constexpr std::size_t link_batch_items_max = 256;
inline constexpr std::size_t link_batch_bytes_max = 1024 * 1024;
/// Bytes of a batch from a peer: a full batch and one last item, which may be a
/// page or a Raft message. Beyond: the link is cut.
inline constexpr std::size_t link_batch_bytes_hard = 8 * 1024 * 1024;
/// Bytes of one item. Beyond: the sender refuses it with `too_large`. The rest
/// of `link_batch_bytes_hard` is for a batch that travels through a third node.
inline constexpr std::size_t link_item_bytes_max = 5 * 1024 * 1024;
/// Batches that the peer has not taken yet. Beyond: only full batches leave.
inline constexpr std::size_t link_batches_in_flight_max = 8;
/// Bytes that the peer has not taken yet. Beyond: the link refuses requests
/// (`unavailable`), drops Raft messages, which Raft repeats, and sends only
/// heads in place of frames for clients.
inline constexpr std::size_t link_credit_bytes = 16 * 1024 * 1024;
/// Bytes not taken yet at which the link is cut and both sides start anew,
/// because answers and news must not be lost one by one.
inline constexpr std::size_t link_bytes_hard = 2 * link_credit_bytes;
/// Bytes of an answer that may leave without credit. Beyond: `unavailable`.
inline constexpr std::size_t link_small_answer_bytes = 4 * 1024;
/// Conversations whose heads wait for credit. Beyond: the peer's clients sync.
inline constexpr std::size_t link_heads_max = 4096;
/// Requests to one peer without an answer. Beyond: `unavailable`.
inline constexpr std::size_t link_requests_max = 16 * 1024;
/// Member lists of large groups that both ends of a link keep, so that a frame
/// need not repeat them. Beyond: the oldest one is sent again.
inline constexpr std::size_t link_lists_max = 64;
inline constexpr auto link_ping_interval = 500ms;
/// Silence after which a peer counts as dead.
inline constexpr auto link_timeout = 3s;
inline constexpr auto link_hello_timeout = 2s;
/// Time for a TCP connection. A host that is down does not even refuse one.
inline constexpr auto link_connect_timeout = 1s;
/// Waits before a link connects again. The longest one exceeds CAF's connection
/// timeout, because the peer keeps a half-open connection until then.
inline constexpr auto link_retry_min = 200ms;
inline constexpr auto link_retry_max = 4s;
/// Missed pings after which a link looks for a way through a third node.
inline constexpr std::uint32_t link_pings_missed = 3;
/// Longest wait before a link that goes through a third node tries a direct one
/// again, and how long a direct one must last to be reliable.
inline constexpr std::chrono::milliseconds link_distrust_max = 256s;
inline constexpr std::chrono::milliseconds link_trust_time = 60s;
/// CAF's own heartbeat and timeout. They only clean up: a link has its pings.
inline constexpr auto remoting_heartbeat = 1s;
inline constexpr auto remoting_timeout = 3s;
/// Cluster connections without a certificate yet. Beyond: the oldest is cut.
inline constexpr std::size_t remoting_handshakes_max = 256;
/// Bytes of a CAF message from a node. Beyond: its connection is cut.
inline constexpr std::size_t remoting_message_bytes_max
  = 2 * link_batch_bytes_hard;
/// Time for the cluster to admit a new node. This includes a commit.
inline constexpr auto join_timeout = 10s;

// -- placement: which nodes have a shard, and which one leads it --------------

/// Replicas of a shard, or fewer if the cluster has fewer nodes.
inline constexpr std::size_t replicas_wanted = 3;
/// Replicas of the control group; more from `control_nodes_large` nodes on.
inline constexpr std::size_t control_replicas = 3;
inline constexpr std::size_t control_replicas_large = 5;
inline constexpr std::size_t control_nodes_large = 5;
/// Nodes that an operator names for one shard. Beyond: `bad_request`.
inline constexpr std::size_t placement_nodes_max = 16;
/// How often a controller checks whether there is work for it.
inline constexpr auto control_tick = 250ms;
/// How often the leading controller sends its map and plans, and nodes report.
inline constexpr auto control_interval = 2s;
/// How often a steward checks the groups that its node leads.
inline constexpr auto steward_tick = 250ms;
/// Shards whose replicas one node's steward moves at a time.
inline constexpr std::size_t moves_at_a_time = 2;
/// After this long without progress, a move lets another shard go first.
inline constexpr auto move_patience = 30s;
/// Waits after a step that failed (doubled, with jitter).
inline constexpr auto move_retry_min = 250ms;
inline constexpr auto move_retry_max = 5s;
/// How often a steward looks for replicas that their group has removed.
inline constexpr auto orphan_interval = 10s;
/// Groups that one node hands over at a time. It leads the others until then.
inline constexpr std::size_t hand_overs_at_a_time = 4;
/// Time for the successor to be elected, and how often the node checks it.
inline constexpr auto hand_over_time = 2s;
inline constexpr auto hand_over_look = 20ms;
/// Before a leader hands over only because another node is preferred, it has
/// led for this long, and its successor has been reachable for this long.
inline constexpr auto leader_settle = 10s;
/// Shortest time between two such hand-overs by one node.
inline constexpr auto leader_move_interval = 250ms;
/// How long a stopping node waits for other nodes to lead its groups.
inline constexpr auto quiesce_time = 3s;
/// A draining node sends its clients away within this time, a few at a time.
/// Clients that stay beyond the second time do not hold up the drain.
inline constexpr auto drain_spread = 10s;
inline constexpr auto drain_patience = 30s;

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
/// The default of --min-free: this share of the disk or this many bytes,
/// whichever is less. Below it, clients' writes are refused (`unavailable`).
inline constexpr std::uint64_t min_free_percent = 5;
inline constexpr std::uint64_t min_free_bytes = 2ULL << 30;
/// With less than this, or than a quarter of --min-free, the node writes
/// nothing, not even to take something away: a failed write would end it.
inline constexpr std::uint64_t free_bytes_min = 256 * 1024 * 1024;

// -- discovery: beyond a limit, the values that came last are ignored ---------

inline constexpr std::size_t cluster_name_bytes_max = 64;
/// HOST:PORT of a node, or the URL of its clients.
inline constexpr std::size_t address_bytes_max = 256;
inline constexpr std::size_t discovery_addresses_max = 256;
inline constexpr std::size_t discovery_datagram_bytes_max = 512;
/// How often a node asks by multicast, and how often it asks the name server.
inline constexpr auto discovery_ask_interval = 1s;
inline constexpr auto discovery_dns_interval = 5s;
/// Shortest time between two answers. Each one goes to all nodes that ask.
inline constexpr auto discovery_answer_interval = 200ms;
/// Pause between two tries to join at one address.
inline constexpr auto discovery_retry_min = 200ms;
inline constexpr auto discovery_retry_max = 5s;
/// How long a node that may start a cluster looks for an existing one first.
inline constexpr auto discovery_bootstrap_listen = 1500ms;
/// How often a node that waits for a cluster says so in its log.
inline constexpr auto discovery_say_interval = 10s;

// -- operators ----------------------------------------------------------------

/// How long an operator's token is valid: the default, and the longest time.
inline constexpr std::chrono::minutes admin_token_default{10};
inline constexpr std::chrono::minutes admin_token_max{24 * 60};
/// Time for the controller to answer. Beyond: `timeout`, outcome unknown.
inline constexpr auto admin_timeout = command_timeout;
/// How often `caucus admin` asks again while it waits.
inline constexpr std::chrono::seconds admin_poll{1};
/// How old the store's sizes in /metrics may be.
inline constexpr std::chrono::seconds store_sizes_interval{2};
/// Time for a node to copy its store for a backup. Beyond: the copy failed.
inline constexpr std::chrono::minutes backup_time{10};
/// Copies of stores in one restore. Beyond: it is refused.
inline constexpr std::size_t restore_copies_max = node_count_max;
/// Bytes of a folder's name, a setting's name and value. Beyond: refused.
inline constexpr std::size_t admin_dir_bytes_max = 4096;
inline constexpr std::size_t setting_name_bytes_max = 80;
inline constexpr std::size_t setting_value_bytes_max = 64 * 1024;

} // namespace caucus::limits

namespace caucus {

/// The limits of clients that an operator can change
/// (docs/reference/limits.md). 0: no limit.
struct client_limits {
  std::uint32_t commands_per_second
    = static_cast<std::uint32_t>(limits::commands_per_second);
  std::uint32_t user_commands_per_second = limits::user_commands_per_second;
  std::uint32_t connections_per_user = limits::connections_per_user;
  std::uint32_t connections_per_address = limits::connections_per_address;
  std::uint32_t connects_per_second = limits::connects_per_second;
  std::uint32_t logins_per_minute = limits::logins_per_minute;
  std::uint64_t user_bytes_per_day = limits::user_bytes_per_day;

  bool operator==(const client_limits&) const = default;
};

} // namespace caucus
