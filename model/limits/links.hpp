// Limits of the links between nodes.
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>

namespace caucus::limits {

using namespace std::chrono_literals;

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
/// because answers and state changes must not be lost one by one.
inline constexpr std::size_t link_bytes_hard = 2 * link_credit_bytes;
/// Bytes of an answer that may leave without credit. Beyond: `unavailable`.
inline constexpr std::size_t link_small_answer_bytes = 4 * 1024;
/// Conversations whose heads wait for credit. Beyond: the peer's clients sync.
inline constexpr std::size_t link_heads_max = 4096;
/// Requests to one peer without an answer. Beyond: `unavailable`.
inline constexpr std::size_t link_requests_max = 16 * 1024;
inline constexpr auto link_ping_interval = 500ms;
/// Silence after which a peer counts as dead.
inline constexpr auto link_timeout = 3s;
/// How long a peer may be away, or a shard be without a leader. Beyond: clients
/// get `resync`, as soon as all shards have a leader.
inline constexpr auto resync_absence = 2 * link_timeout;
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

} // namespace caucus::limits
